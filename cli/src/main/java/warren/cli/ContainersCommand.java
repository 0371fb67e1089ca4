// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.control.AgentClient;
import warren.control.ClusterContainer;
import warren.control.ContainerRule;
import warren.control.Message;
import warren.control.Routes;
import warren.control.SharedContainer;
import warren.control.text.Printable;

/// `warren containers`: the containers of all nodes.
final class ContainersCommand {
    private static final Option VERBOSE =
            Option.flag(
                    "--verbose",
                    "also show where rules come from, and the unlisted names on workers");

    static final Subcommand COMMAND =
            new Subcommand(
                    "containers",
                    "list the containers of all nodes",
                    List.of(),
                    List.of(VERBOSE, Option.JSON),
                    ContainersCommand::run);

    private ContainersCommand() {}

    /// @param rule null if the container has no access rule
    /// @param shared the container itself if it is shared, and its shared sidecars
    private record Row(
            ClusterContainer container,
            @Nullable ContainerRule rule,
            List<SharedContainer> shared) {
        String allow() {
            if (rule != null) {
                return Objects.requireNonNullElse(rule.allow(), "?");
            }
            // A dead node may have applied a rule that it could no longer announce.
            return container.state().equals("unknown") ? "?" : "*";
        }

        List<String> networkRules() {
            return rule == null ? List.of() : rule.networkRules();
        }

        String origin() {
            if (rule == null || rule.allow() == null) {
                return "";
            }
            return networkRules().isEmpty()
                    ? "container"
                    : "access set " + String.join(",", networkRules());
        }
    }

    private static int run(Arguments arguments, Console console) throws IOException {
        List<Row> rows = rows(console.agent());
        if (arguments.has(Option.JSON)) {
            console.out().println(json(rows));
        } else if (rows.isEmpty()) {
            console.out().println("No containers are attached in this cluster.");
        } else {
            table(rows, arguments.has(VERBOSE)).print(console.report());
        }
        return Exit.DONE;
    }

    private static List<Row> rows(AgentClient agent) throws IOException {
        List<ClusterContainer> containers = agent.call(Routes.CONTAINERS);
        Map<List<String>, ContainerRule> rules = new HashMap<>();
        for (ContainerRule rule : agent.call(Routes.RULES)) {
            rules.put(List.of(rule.nodeId(), rule.address()), rule);
        }
        Map<List<String>, List<SharedContainer>> shared =
                agent.call(Routes.SHARED).stream()
                        .collect(Collectors.groupingBy(it -> List.of(it.nodeId(), it.address())));
        List<Row> rows = new ArrayList<>();
        for (ClusterContainer each : containers) {
            List<String> key = List.of(each.nodeId(), each.address());
            rows.add(new Row(each, rules.get(key), shared.getOrDefault(key, List.of())));
        }
        return rows;
    }

    private static String json(List<Row> rows) {
        JsonMapper mapper = JsonMapper.shared();
        ArrayNode all = mapper.createArrayNode();
        for (Row row : rows) {
            ObjectNode tree = (ObjectNode) mapper.readTree(row.container.json());
            if (row.rule != null) {
                tree.put("allow", row.allow());
                row.networkRules().forEach(tree.putArray("networkRules")::add);
            }
            if (!row.shared.isEmpty()) {
                tree.set("shared", mapper.readTree(Message.json(row.shared)));
            }
            all.add(tree);
        }
        return mapper.writeValueAsString(all);
    }

    private static Table table(List<Row> rows, boolean verbose) {
        SequencedMap<String, Function<Row, String>> columns = new LinkedHashMap<>();
        columns.put("CONTAINER", it -> it.container.name());
        columns.put("NODE", it -> it.container.node());
        columns.put("NETWORK", it -> it.container.network());
        columns.put("ADDRESS", it -> it.container.address());
        columns.put("STATE", it -> it.container.stateText());
        if (rows.stream().anyMatch(it -> !aliases(it.container).isEmpty())) {
            columns.put("ALIASES", it -> aliases(it.container));
        }
        if (rows.stream().anyMatch(it -> !it.container.withheld().isEmpty())) {
            columns.put("WITHHELD", it -> String.join(",", it.container.withheld()));
        }
        if (verbose && rows.stream().anyMatch(it -> !hidden(it.container).isEmpty())) {
            columns.put("HIDDEN", it -> hidden(it.container));
        }
        if (rows.stream().anyMatch(it -> it.rule != null)) {
            columns.put("ALLOW", Row::allow);
        }
        if (verbose && rows.stream().anyMatch(it -> !it.networkRules().isEmpty())) {
            columns.put("RULE FROM", Row::origin);
        }
        if (rows.stream().anyMatch(it -> !it.shared.isEmpty())) {
            columns.put("SHARED", it -> prefixes(it.shared));
        }
        return Table.of(rows, columns);
    }

    /// The further names that lead to a container, without its short ID.
    private static String aliases(ClusterContainer container) {
        return container.names().stream()
                .filter(it -> !it.equalsIgnoreCase(container.name()) && !isShortId(it))
                .collect(Collectors.joining(","));
    }

    private static String hidden(ClusterContainer container) {
        return container.hidden().stream()
                .filter(it -> !isShortId(it))
                .collect(Collectors.joining(","));
    }

    private static boolean isShortId(String name) {
        return name.matches("[0-9a-f]{12}");
    }

    /// Just "yes" if this node does not know the prefixes.
    private static String prefixes(List<SharedContainer> shared) {
        String all =
                shared.stream()
                        .flatMap(it -> it.prefixes().stream())
                        .distinct()
                        .collect(Collectors.joining(","));
        return all.isEmpty() && !shared.isEmpty() ? "yes" : Printable.of(all);
    }
}
