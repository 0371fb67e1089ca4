// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
        StringBuilder line = new StringBuilder("warren ").append(name);
        operands.forEach(operand -> line.append(' ').append(operand));
        for (Option option : options) {
            line.append(option.required() ? " " : " [");
            line.append(option.synopsis());
            line.append(option.required() ? "" : "]");
        }
        return line.toString();
    }

    void printHelp(PrintStream out) {
        out.println("usage: " + synopsis());
        out.println();
        out.println(summary);
        if (!options.isEmpty()) {
            out.println();
            KeyValueTable facts = new KeyValueTable();
            options.forEach(option -> facts.add("  " + option.synopsis(), option.help()));
            facts.print(out);
        }
    }
}
