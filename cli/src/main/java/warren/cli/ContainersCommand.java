// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.ClusterContainer;
import warren.control.Message;

/// `warren containers`: the containers of all nodes.
final class ContainersCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "containers",
                    "list the containers of all nodes",
                    List.of(),
                    List.of(Option.JSON),
                    ContainersCommand::run);

    private ContainersCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        List<ClusterContainer> containers = console.client().containers();
        if (arguments.has(Option.JSON)) {
            console.out().println(Message.jsonText(containers));
        } else if (containers.isEmpty()) {
            console.out().println("No containers are attached in this cluster.");
        } else {
            Table table = new Table("CONTAINER", "NODE", "NETWORK", "ADDRESS", "STATE");
            for (ClusterContainer each : containers) {
                table.add(
                        each.name().isEmpty() ? "-" : each.name(),
                        each.node(),
                        each.network(),
                        each.address(),
                        each.state());
            }
            table.print(console.out());
        }
        return Exit.DONE;
    }
}
