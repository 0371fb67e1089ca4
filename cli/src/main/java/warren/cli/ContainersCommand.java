// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.control.ClusterContainer;
import warren.control.ContainerRule;
import warren.control.RefusedException;
import warren.control.api.AgentClient;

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
        Map<List<String>, String> rules = rules(console);
        Function<ClusterContainer, @Nullable String> rule =
                it -> rules.get(List.of(it.nodeId(), it.address()));
        if (arguments.has(Option.JSON)) {
            ArrayNode all = JsonMapper.shared().createArrayNode();
            for (ClusterContainer each : containers) {
                ObjectNode tree = (ObjectNode) JsonMapper.shared().readTree(each.json());
                all.add(rule.apply(each) == null ? tree : tree.put("allow", rule.apply(each)));
            }
            console.out().println(JsonMapper.shared().writeValueAsString(all));
        } else if (containers.isEmpty()) {
            console.out().println("No containers are attached in this cluster.");
        } else {
            String[] header = {"CONTAINER", "NODE", "NETWORK", "ADDRESS", "STATE", "ALLOW"};
            int columns = rules.isEmpty() ? header.length - 1 : header.length;
            Table table = new Table(Arrays.copyOf(header, columns));
            for (ClusterContainer each : containers) {
                String[] row = {
                    each.name().isEmpty() ? "-" : each.name(),
                    each.node(),
                    each.network(),
                    each.address(),
                    each.state(),
                    Objects.requireNonNullElse(rule.apply(each), "*")
                };
                table.add(Arrays.copyOf(row, columns));
            }
            table.print(console.out());
        }
        return Exit.DONE;
    }

    /// By node ID and address. An older agent knows none.
    private static Map<List<String>, String> rules(Console console) throws IOException {
        Map<List<String>, String> all = new HashMap<>();
        try {
            for (ContainerRule rule : console.client().rules()) {
                all.put(
                        List.of(rule.nodeId(), rule.address()),
                        Objects.requireNonNullElse(rule.allow(), "?"));
            }
        } catch (RefusedException e) {
            if (!AgentClient.isUnknownRoute(e)) {
                throw e;
            }
        }
        return all;
    }
}
