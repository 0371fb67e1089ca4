// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import warren.control.Durations;
import warren.control.ForgetRequest;
import warren.control.Message;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Routes;

/// `warren forget`: removes dead nodes from the lists of all nodes.
final class ForgetCommand {
    private static final Option DEAD_FOR =
            Option.valued(
                    "--dead-for",
                    "DURATION",
                    "forget all nodes that have been dead this long, such as 1d");

    static final Subcommand COMMAND =
            new Subcommand(
                    "forget",
                    "remove dead nodes and release their addresses; they can rejoin",
                    List.of("[NODE...]"),
                    List.of(DEAD_FOR, Option.IF_NEEDED, Option.JSON),
                    ForgetCommand::run);

    private ForgetCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        List<String> nodes = arguments.operands();
        if (nodes.isEmpty() != arguments.has(DEAD_FOR)) {
            throw new UsageException(
                    nodes.isEmpty()
                            ? "missing NODE or --dead-for DURATION"
                            : "give either NODE or --dead-for, not both");
        }
        boolean ifNeeded = arguments.has(Option.IF_NEEDED);
        // For one node, scripts expect one object.
        if (nodes.size() == 1 && !ifNeeded) {
            var outcome = console.agent().call(Routes.FORGET, new NodeRequest(nodes.getFirst()));
            console.out()
                    .println(
                            arguments.has(Option.JSON)
                                    ? outcome.jsonText()
                                    : "forgot " + outcome.get().title());
            return Exit.DONE;
        }
        Long seconds =
                nodes.isEmpty()
                        ? (Long)
                                arguments
                                        .duration(DEAD_FOR, Duration.ZERO, Durations.MAX)
                                        .toSeconds()
                        : null;
        var request = new ForgetRequest(nodes, seconds);
        List<NodeRef> forgotten;
        String json;
        if (ifNeeded) {
            var outcome = console.agent().call(Routes.FORGET_IF_NEEDED, request);
            forgotten = outcome.get().nodes();
            json = outcome.jsonText();
        } else {
            forgotten = console.agent().call(Routes.FORGET_MANY, request);
            json = Message.jsonText(forgotten);
        }
        if (arguments.has(Option.JSON)) {
            console.out().println(json);
        } else if (forgotten.isEmpty() && seconds == null) {
            console.out().println("No such node is listed, so there is nothing to forget.");
        } else if (forgotten.isEmpty()) {
            console.out()
                    .println(
                            "No node has been dead that long, except any whose tunnel still carries traffic.");
        } else {
            forgotten.forEach(node -> console.out().println("forgot " + node.title()));
        }
        return Exit.DONE;
    }
}
