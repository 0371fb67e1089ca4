// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.control.Message;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.Outcome;
import warren.control.Routes;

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
                    List.of(SUBNET, INTERNAL, Option.IF_NEEDED, Option.JSON),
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
        if (action.equals("list") && arguments.has(Option.IF_NEEDED)) {
            throw new UsageException("only create and remove take --if-needed");
        }
        switch (action) {
            case "create" -> { // always succeeds if the network exists with these options
                var created = console.agent().call(Routes.CREATE_NETWORK, request(arguments));
                print(created.get(), created, arguments, console);
            }
            case "list" -> {
                NetworkReport all = console.agent().call(Routes.NETWORKS);
                print(all, all, arguments, console);
            }
            case "remove" -> remove(arguments, console);
            default -> throw new UsageException("expected create, list or remove");
        }
        return Exit.DONE;
    }

    private static void remove(Arguments arguments, Console console)
            throws IOException, UsageException {
        Outcome<NetworkReport> removed =
                IfNeeded.call(
                        arguments,
                        console,
                        Routes.REMOVE_NETWORK,
                        Routes.REMOVE_NETWORK_IF_NEEDED,
                        request(arguments));
        if (arguments.has(Option.JSON)) {
            console.out().println(removed.jsonText());
        } else if (!removed.changed()) {
            console.out().println("There is no network with that name.");
        } else {
            warnOfRules(arguments.operand(1), console);
        }
    }

    private static void warnOfRules(String network, Console console) {
        if (console.ask(Routes.ACCESS).orElse(List.of()).stream()
                .anyMatch(it -> it.network().equals(network))) {
            console.errors()
                    .paragraph(
                            "note: ",
                            "the network's rules stay, and apply if you create it again; see `warren access list`");
        }
    }

    private static NetworkRequest request(Arguments arguments) throws UsageException {
        String name = arguments.requiredOperand(1, "NAME");
        return new NetworkRequest(name, arguments.value(SUBNET), arguments.has(INTERNAL));
    }

    private static void print(
            NetworkReport report, Message json, Arguments arguments, Console console) {
        if (arguments.has(Option.JSON)) {
            console.out().println(json.jsonText());
            return;
        }
        Table table = new Table("NAME", "SUBNET", "INTERNAL");
        for (NetworkReport.Network network : report.networks()) {
            table.add(network.name(), network.subnet(), network.internal() ? "yes" : "no");
        }
        table.print(console.out());
        report.networks().stream()
                .map(NetworkReport.Network::problem)
                .filter(Objects::nonNull)
                .forEach(console::warn);
    }
}
