// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.List;

/// Generates the completion script for fish.
final class FishCompletion {
    private static final String PRELUDE =
            """
            # Whether the command is $argv[1], and none of the other arguments follows it.
            function __warren_in
                set -l words (commandline -opc)
                test "$words[2]" = $argv[1]; or return 1
                for word in $words[3..-1]
                    contains -- $word $argv[2..-1]; and return 1
                end
                return 0
            end
            complete -c warren -f
            """;

    private FishCompletion() {}

    static String render(List<Completion> commands) {
        List<String> rules = new ArrayList<>();
        for (Completion command : commands) {
            rules.add(
                    rule(
                            "__fish_use_subcommand",
                            "-a " + command.name() + " -d " + quote(command.summary())));
            String inCommand = "__warren_in " + command.name();
            if (command.takesFile()) {
                rules.add(rule(inCommand, "-F"));
            } else if (!command.choices().isEmpty()) {
                String choices = String.join(" ", command.choices());
                rules.add(rule(inCommand + " " + choices, "-a " + quote(choices)));
            }
            command.options().forEach(option -> rules.add(rule(inCommand, spec(option))));
        }
        return PRELUDE + String.join("", rules);
    }

    private static String rule(String condition, String spec) {
        return "complete -c warren -n " + quote(condition) + " " + spec + "\n";
    }

    private static String spec(Option option) {
        String name = option.name();
        String spec = name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1);
        if (option.value() != null) {
            spec += Completion.isPath(option.value()) ? " -r -F" : " -x";
        }
        return spec + " -d " + quote(option.help());
    }

    private static String quote(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
