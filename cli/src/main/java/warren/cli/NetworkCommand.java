// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.NodeRef;

/// `warren network create`, `list` and `remove`.
final class NetworkCommand {
    private static final Option SUBNET =
            Option.valued("--subnet", "CIDR", "isolated subnet to use (default: a free one)");
    private static final Option INTERNAL =
            Option.flag("--internal", "give containers no external access through this network");

    static final Subcommand COMMAND =
            new Subcommand(
                    "network",
                    "manage isolated Docker networks on all nodes",
                    List.of("create|list|remove", "[NAME]"),
                    List.of(SUBNET, INTERNAL, Option.JSON),
                    NetworkCommand::run);

    private NetworkCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String action =
                switch (arguments.operand(0)) {
                    case "ls" -> "list";
                    case "rm" -> "remove";
                    default -> arguments.operand(0);
                };
        if (!action.equals("create") && (arguments.has(SUBNET) || arguments.has(INTERNAL))) {
            throw new UsageException("only create takes --subnet and --internal");
        }
        if (action.equals("list") && arguments.optionalOperand(1) != null) {
            throw new UsageException("list takes no NAME");
        }
        NetworkReport report =
                switch (action) {
                    case "create" -> console.client().createNetwork(request(arguments));
                    case "list" -> console.client().networks();
                    case "remove" -> console.client().removeNetwork(request(arguments));
                    default -> throw new UsageException("expected create, list or remove");
                };
        if (arguments.has(Option.JSON)) {
            console.out().println(report.jsonText());
        } else if (!action.equals("remove")) {
            print(report, console);
        }
        return Exit.DONE;
    }

    private static NetworkRequest request(Arguments arguments) throws UsageException {
        String name = arguments.optionalOperand(1);
        if (name == null) {
            throw new UsageException("missing NAME");
        }
        return new NetworkRequest(name, arguments.value(SUBNET), arguments.has(INTERNAL));
    }

    private static void print(NetworkReport report, Console console) {
        Table table = new Table("NAME", "SUBNET", "INTERNAL");
        for (NetworkReport.Network network : report.networks()) {
            table.add(network.name(), network.subnet(), network.internal() ? "yes" : "no");
        }
        table.print(console.out());
        report.networks().stream()
                .map(NetworkReport.Network::problem)
                .filter(Objects::nonNull)
                .forEach(console::warn);
        if (!report.outdated().isEmpty()) {
            console.warn(
                    "these nodes get named networks only after an upgrade: "
                            + String.join(
                                    ", ", report.outdated().stream().map(NodeRef::name).toList()));
        }
    }
}
