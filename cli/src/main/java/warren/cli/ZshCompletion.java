// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;

/// Generates the completion function for zsh.
final class ZshCompletion {
    private ZshCompletion() {}

    static String render(List<Completion> commands) {
        return """
            #compdef warren
            if ((CURRENT == 2)); then
                local -a subcommands=(
            %s    )
                _describe command subcommands
                return
            fi
            shift words
            ((CURRENT--))
            case $words[1] in
            %sesac
            """
                .formatted(
                        commands.stream().map(ZshCompletion::described).collect(joining()),
                        commands.stream().map(ZshCompletion::branch).collect(joining()));
    }

    private static String described(Completion command) {
        return quote(command.name() + ":" + command.summary()).indent(8);
    }

    private static String branch(Completion command) {
        List<String> specs = new ArrayList<>();
        command.options().forEach(option -> specs.add(spec(option)));
        if (command.takesFile()) {
            specs.add("1:file:_files");
        } else if (!command.choices().isEmpty()) {
            specs.add("1:subcommand:(" + String.join(" ", command.choices()) + ")");
        }
        specs.add("*: :()");
        String arguments = specs.stream().map(ZshCompletion::quote).collect(joining(" "));
        return (command.name() + ") _arguments : " + arguments + " ;;").indent(4);
    }

    private static String spec(Option option) {
        String spec = option.name() + "[" + escape(option.help()) + "]";
        String value = option.value();
        if (value == null) {
            return spec;
        }
        return (option.repeatable() ? "*" : "")
                + spec
                + ":"
                + escape(value)
                + (Completion.isPath(value) ? ":_files" : ": ");
    }

    private static String escape(String text) {
        return text.replaceAll("[\\\\:\\[\\]]", "\\\\$0");
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
