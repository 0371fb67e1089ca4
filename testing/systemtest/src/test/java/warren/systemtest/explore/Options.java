// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The command line of `./dev explore`.
///
/// @param minutes no scenario starts after this time
/// @param replays step lists to run in place of generated scenarios
record Options(
        long minutes,
        long seed,
        long count,
        int jobs,
        int slack,
        Release release,
        List<Path> replays,
        Path output,
        boolean reduce,
        boolean keepGoing,
        boolean print,
        boolean verbose) {
    static final String USAGE =
            """
            usage: ./dev explore [MINUTES] [OPTION...]

              MINUTES          start scenarios for this long (default: 10, or no limit with --count)
              --seed N         the first seed; later scenarios count up from it (default: random)
              --count N        run this many scenarios
              --jobs N         run this many at once (default: 1)
              --release NAME   run this release from testing/systemtest/releases on all nodes
              --replay FILE    run the steps in this file; repeatable
              --keep-going     start further scenarios after a failure
              --no-reduce      do not search for a shorter list of steps after a failure
              --slack SECONDS  extend every deadline, on an overloaded machine
              --output DIR     keep failures here (default: target/explore)
              --print          print the steps without running them
              --verbose        print each step and its traffic while it runs
            """;

    /// @throws IllegalArgumentException with a message for the user
    static Options parse(String... arguments) {
        Map<String, String> given = new HashMap<>();
        List<Path> replays = new ArrayList<>();
        for (Iterator<String> words = List.of(arguments).iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word) {
                case "--keep-going", "--no-reduce", "--print", "--verbose" -> given.put(word, "");
                case "--seed", "--count", "--jobs", "--release", "--slack", "--output" ->
                        given.put(word, value(word, words));
                case "--replay" -> replays.add(Path.of(value(word, words)));
                default -> {
                    if (word.startsWith("-") || given.put("MINUTES", word) != null) {
                        throw new IllegalArgumentException("unexpected argument " + word);
                    }
                }
            }
        }
        boolean print = given.containsKey("--print");
        long count =
                number(
                        given,
                        "--count",
                        1,
                        replays.isEmpty() ? (print ? 1 : Long.MAX_VALUE) : replays.size());
        return new Options(
                number(given, "MINUTES", 1, count == Long.MAX_VALUE ? 10 : Long.MAX_VALUE),
                number(given, "--seed", 0, new SplittableRandom().nextInt(1_000_000_000)),
                count,
                Math.clamp(number(given, "--jobs", 1, 1), 1, 1000),
                Math.clamp(number(given, "--slack", 0, 0), 0, 86_400),
                new Release(given.getOrDefault("--release", Release.CURRENT.name())),
                replays,
                Path.of(
                        given.getOrDefault(
                                "--output",
                                System.getProperty("warren.checkout", "../..")
                                        + "/target/explore")),
                !given.containsKey("--no-reduce"),
                given.containsKey("--keep-going"),
                print,
                given.containsKey("--verbose"));
    }

    private static String value(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return words.next();
    }

    private static long number(Map<String, String> given, String name, long least, long fallback) {
        String text = given.get(name);
        if (text != null && (!text.matches("[0-9]{1,18}") || Long.parseLong(text) < least)) {
            throw new IllegalArgumentException(
                    name + " must be a whole number of at least " + least + ", not " + text);
        }
        return text == null ? fallback : Long.parseLong(text);
    }
}
