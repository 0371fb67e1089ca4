// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// One line of a scenario, such as `inject birch drop-udp direction=in`.
///
/// @param node the node that the step acts on; empty for `check`
/// @param subject a network, fault, container, device or second node; empty if the verb has none
record Step(Verb verb, String node, String subject, Map<String, String> options) {
    /// Words end up in shell commands, so they have no special characters.
    private static final Pattern WORD = Pattern.compile("[a-z][a-z0-9-]*(=[a-z0-9][a-z0-9-]*)?");

    enum Verb {
        NODE(2, "release", "websocket", "forget-after"),
        ATTACH(2, "network", "also", "allow", "ports", "service"),
        DETACH(2),
        ADD_DEVICE(2, "network"),
        REMOVE_DEVICE(2),
        TRUST(1),
        DISTRUST(1),
        ROTATE_KEY(1),
        ROTATE_SECRET(1),
        RESTART(1),
        REBOOT(1),
        UPGRADE(1),
        SET(1, "port", "device-port", "websocket", "relay", "fast-path", "interface", "transport"),
        EVICT(2),
        LEAVE(1),
        INJECT(2, "direction", "at", "peer", "above", "container", "millis"),
        REPAIR(2),
        CHECK(0, "watch", "first", "until");

        private final int operands;
        private final List<String> options;

        Verb(int operands, String... options) {
            this.operands = operands;
            this.options = List.of(options);
        }
    }

    Step {
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    /// @throws IllegalArgumentException if the line is malformed
    static Step parse(String line) {
        String[] words = line.strip().split("\\s+", -1);
        Verb verb = Labels.parse(Verb.class, words[0]);
        List<String> operands = new ArrayList<>();
        Map<String, String> options = new TreeMap<>();
        for (String word : Arrays.copyOfRange(words, 1, words.length)) {
            String[] parts = word.split("=", 2);
            if (!WORD.matcher(word).matches()
                    || (parts.length == 2 && !verb.options.contains(parts[0]))) {
                throw new IllegalArgumentException("unexpected '" + word + "' in: " + line);
            }
            if (parts.length == 1) {
                operands.add(word);
            } else if (parts[1].matches(values(parts[0]))) {
                options.put(parts[0], parts[1]);
            } else {
                throw new IllegalArgumentException(
                        parts[0] + " must match " + values(parts[0]) + " in: " + line);
            }
        }
        if (operands.size() != verb.operands) {
            throw new IllegalArgumentException(
                    "expected " + verb.operands + " operands in: " + line);
        }
        operands.addAll(List.of("", ""));
        return new Step(verb, operands.get(0), operands.get(1), options);
    }

    private static String values(String option) {
        return switch (option) {
            case "direction" -> "in|out|both";
            case "at" -> "host|switch";
            case "first" -> "older|newer";
            case "until" -> "expiry";
            case "forget-after", "millis" -> "[1-9][0-9]{0,3}";
            case "ports" -> "some";
            case "network", "also" -> "default|red|blue";
            case "watch", "above" -> "[0-9]{1,4}";
            default -> ".+";
        };
    }

    /// Reads one step per line. `#` starts a comment.
    static List<Step> parseAll(String text) {
        return text.lines()
                .map(line -> line.split("#", 2)[0])
                .filter(line -> !line.isBlank())
                .map(Step::parse)
                .toList();
    }

    static String format(List<Step> steps) {
        return steps.stream().map(step -> step + "\n").collect(Collectors.joining());
    }

    String option(String key, String fallback) {
        return options.getOrDefault(key, fallback);
    }

    Step without(String key) {
        Map<String, String> rest = new TreeMap<>(options);
        rest.remove(key);
        return new Step(verb, node, subject, rest);
    }

    /// The fault of an `inject` or `repair` step.
    FaultKind fault() {
        return Labels.parse(FaultKind.class, subject);
    }

    Duration delay() {
        return Duration.ofMillis(Integer.parseInt(option("millis", "0")));
    }

    boolean injects(FaultKind kind) {
        return verb == Verb.INJECT && fault() == kind;
    }

    @Override
    public String toString() {
        StringBuilder line =
                new StringBuilder(String.join(" ", Labels.of(verb), node, subject).strip());
        options.forEach((key, value) -> line.append(' ').append(key).append('=').append(value));
        return line.toString();
    }
}
