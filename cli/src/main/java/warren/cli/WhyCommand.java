// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.Explanation;
import warren.control.WhyRequest;

/// `warren why`: explains why a source does or does not reach a target.
final class WhyCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "why",
                    "diagnose the path from A (default: this node) to node, container or address B[:PORT]",
                    List.of("[A]", "B"),
                    List.of(Option.JSON),
                    WhyCommand::run);

    private WhyCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        @Nullable String second = arguments.optionalOperand(1);
        String first = arguments.operand(0);
        Explanation why =
                console.client()
                        .why(
                                second == null
                                        ? new WhyRequest(null, first)
                                        : new WhyRequest(first, second));
        ExplanationText.print(why, arguments.has(Option.JSON), console.out());
        return Exit.DONE;
    }
}
