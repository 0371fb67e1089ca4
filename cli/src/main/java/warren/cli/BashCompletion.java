// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.function.Predicate;

/// Generates the completion script for bash.
final class BashCompletion {
    private BashCompletion() {}

    static String render(List<Completion> commands) {
        return """
            _warren() {
                local current=$2 previous=$3 options= valued= paths= words= files=false i
                if ((COMP_CWORD == 1)); then
                    words='%s'
                else
                    case ${COMP_WORDS[1]} in
            %s        esac
                fi
                for ((i = 2; i < COMP_CWORD; i++)); do
                    # Only the first operand has completions.
                    [[ ${COMP_WORDS[i]} == -?* || " $valued " == *" ${COMP_WORDS[i-1]} "* ]] || words= files=false
                done
                if [[ " $paths " == *" $previous "* ]]; then
                    words= files=true
                elif [[ " $valued " == *" $previous "* ]]; then
                    words= files=false
                elif [[ $current == -* ]]; then
                    words=$options files=false
                fi
                mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
                if $files; then compopt -o default; fi
            }
            complete -F _warren warren
            """
                .formatted(
                        commands.stream().map(Completion::name).collect(joining(" ")),
                        commands.stream().map(BashCompletion::branch).collect(joining()));
    }

    private static String branch(Completion command) {
        return "%s) options='%s' valued='%s' paths='%s' words='%s' files=%s ;;"
                .formatted(
                        command.name(),
                        options(command, _ -> true),
                        options(command, option -> option.value() != null),
                        options(
                                command,
                                option ->
                                        option.value() != null
                                                && Completion.isPath(option.value())),
                        String.join(" ", command.choices()),
                        command.takesFile())
                .indent(12);
    }

    private static String options(Completion command, Predicate<Option> wanted) {
        return command.options().stream().filter(wanted).map(Option::name).collect(joining(" "));
    }
}
