// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.ReportText;

/// One command: its name, its arguments and its action. Immutable.
///
/// @param name the word after `warren`
/// @param summary one line for the list of commands
/// @param operands the arguments besides options, in order, as shown in the usage; required unless
///     in brackets. The last is repeatable if it has `...`
/// @param options the options that it accepts
/// @param action runs the command
record Subcommand(
        String name, String summary, List<String> operands, List<Option> options, Action action) {

    /// Help has a fixed width, so that the manual can quote it.
    static final int HELP_COLUMNS = 80;

    /// Runs a command with its arguments. Returns one of the codes of [Exit].
    interface Action {
        int run(Arguments arguments, Console console) throws IOException, UsageException;
    }

    Subcommand {
        operands = List.copyOf(operands);
        options = List.copyOf(options);
    }

    @Nullable Option option(String typed) {
        return options.stream()
                .filter(option -> option.name().equals(typed))
                .findFirst()
                .orElse(null);
    }

    String synopsis() {
        return ("warren " + name + " " + String.join(" ", arguments())).strip();
    }

    private List<String> arguments() {
        List<String> all = new ArrayList<>(operands);
        options.forEach(it -> all.add(it.required() ? it.synopsis() : "[" + it.synopsis() + "]"));
        return all;
    }

    /// Breaks lines only between arguments, so that an option stays next to its value.
    private void printUsage(PrintStream out) {
        String start = "usage: warren " + name;
        StringBuilder line = new StringBuilder(start);
        for (String argument : arguments()) {
            if (line.length() + 1 + argument.length() > HELP_COLUMNS) {
                out.println(line);
                line = new StringBuilder(" ".repeat(start.length()));
            }
            line.append(' ').append(argument);
        }
        out.println(line);
    }

    void printHelp(PrintStream out) {
        var text = new ReportText(out, HELP_COLUMNS);
        printUsage(out);
        out.println();
        text.paragraph("", summary);
        if (!options.isEmpty()) {
            out.println();
            KeyValueTable facts = new KeyValueTable();
            options.forEach(option -> facts.add("  " + option.synopsis(), option.help()));
            facts.print(text);
        }
    }
}
