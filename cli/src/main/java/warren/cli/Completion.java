// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// What a shell can complete for one command.
///
/// @param choices the fixed words that the first operand can be
/// @param takesFile whether the first operand can be a file
record Completion(
        String name,
        String summary,
        List<Option> options,
        List<String> choices,
        boolean takesFile) {
    private static final Option HELP = Option.flag("--help", "show the options");

    /// The completions of `verbs` and of the built-in commands.
    static List<Completion> of(List<Verb> verbs) {
        List<Completion> all = new ArrayList<>(verbs.stream().map(Completion::of).toList());
        List<String> names = verbs.stream().map(Verb::name).toList();
        all.add(new Completion("help", "list commands or options", List.of(), names, false));
        all.add(new Completion("version", "print the version", List.of(), List.of(), false));
        return all;
    }

    private static Completion of(Verb verb) {
        List<String> alternatives =
                verb.operands().stream()
                        .limit(1)
                        .flatMap(operand -> Arrays.stream(operand.split("[\\[|\\]]", -1)))
                        .toList();
        List<Option> options = new ArrayList<>(verb.options());
        options.add(HELP);
        return new Completion(
                verb.name(),
                verb.summary(),
                options,
                alternatives.stream().filter(word -> word.matches("[a-z][a-z-]*")).toList(),
                alternatives.stream().anyMatch(Completion::isPath));
    }

    /// Whether a placeholder in the usage stands for a path.
    static boolean isPath(String placeholder) {
        return List.of("FILE", "PATH", "DIR").contains(placeholder);
    }
}
