// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;

/// `warren why`: explains why a source does or does not reach a target.
final class WhyCommand {
    private static final Option VERBOSE =
            Option.flag("--verbose", "also list the checks at both ends");

    static final Subcommand COMMAND =
            new Subcommand(
                    "why",
                    "try to connect from A (default: this node) to B[:PORT], and explain a failure",
                    List.of("[A]", "B"),
                    List.of(VERBOSE, Option.JSON),
                    WhyCommand::run);

    private WhyCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        @Nullable String second = arguments.optionalOperand(1);
        String first = arguments.operand(0);
        WhyResult why =
                console.agent()
                        .call(
                                Routes.WHY,
                                second == null
                                        ? new WhyRequest(null, first)
                                        : new WhyRequest(first, second));
        if (arguments.has(Option.JSON)) {
            console.out().println(why.jsonText());
        } else {
            WhyText.print(why, arguments.has(VERBOSE), console.report());
        }
        return Exit.DONE;
    }
}
