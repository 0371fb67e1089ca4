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

    /// The completions of `subcommands` and of the built-in commands.
    static List<Completion> of(List<Subcommand> subcommands) {
        List<Completion> all = new ArrayList<>(subcommands.stream().map(Completion::of).toList());
        List<String> names = subcommands.stream().map(Subcommand::name).toList();
        all.add(new Completion("help", "list commands or options", List.of(), names, false));
        all.add(new Completion("version", "print the version", List.of(), List.of(), false));
        return all;
    }

    private static Completion of(Subcommand subcommand) {
        List<String> alternatives =
                subcommand.operands().stream()
                        .limit(1)
                        .flatMap(operand -> Arrays.stream(operand.split("[\\[|\\]]", -1)))
                        .toList();
        List<Option> options = new ArrayList<>(subcommand.options());
        options.add(HELP);
        return new Completion(
                subcommand.name(),
                subcommand.summary(),
                options,
                alternatives.stream().filter(word -> word.matches("[a-z][a-z-]*")).toList(),
                alternatives.stream().anyMatch(Completion::isPath));
    }

    /// Whether a placeholder in the usage stands for a path.
    static boolean isPath(String placeholder) {
        return List.of("FILE", "PATH", "DIR").contains(placeholder);
    }
}
