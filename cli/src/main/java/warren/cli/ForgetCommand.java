// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.NodeRef;
import warren.control.NodeRequest;

/// `warren forget`: removes a dead node from the lists of all nodes.
final class ForgetCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "forget",
                    "remove a dead node and release its addresses; it can rejoin",
                    List.of("NODE"),
                    List.of(Option.JSON),
                    ForgetCommand::run);

    private ForgetCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        NodeRef forgotten = console.client().forget(new NodeRequest(arguments.operand(0)));
        if (arguments.has(Option.JSON)) {
            console.out().println(forgotten.jsonText());
        } else {
            console.out().println("forgot " + forgotten.name() + " (" + forgotten.id() + ")");
        }
        return Exit.DONE;
    }
}
