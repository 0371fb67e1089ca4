// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.control.ExposeRequest;
import warren.control.ExposedRef;
import warren.control.ExposedStatus;
import warren.control.Message;
import warren.control.Outcome;
import warren.control.Routes;

/// `warren expose add`, `list` and `remove`.
final class ExposeCommand {
    private static final Option PORTS =
            Option.valued("--ports", "PORTS", "ports to forward, such as 445,8000-8010,53/udp");
    private static final Option ALLOW =
            Option.valued("--allow", "RULE", "the only clients (default: its whole network)");

    static final Subcommand COMMAND =
            new Subcommand(
                    "expose",
                    "give a name to a machine on this node's LAN, or to this host",
                    List.of("add|list|remove", "[NAME]", "[ADDRESS]"),
                    List.of(PORTS, Option.NETWORK, ALLOW, Option.IF_NEEDED, Option.JSON),
                    ExposeCommand::run);

    private ExposeCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        switch (arguments.operand(0)) {
            case "add" -> add(arguments, console);
            case "list", "ls" -> list(arguments, console);
            case "remove", "rm" -> remove(arguments, console);
            default -> throw new UsageException("expected add, list or remove");
        }
        return Exit.DONE;
    }

    /// Idempotent.
    private static void add(Arguments arguments, Console console)
            throws IOException, UsageException {
        String name = arguments.requiredOperand(1, "NAME");
        String target = arguments.requiredOperand(2, "ADDRESS");
        String ports = arguments.value(PORTS);
        if (ports == null) {
            throw new UsageException("missing " + PORTS.synopsis());
        }
        var request =
                new ExposeRequest(
                        name,
                        target,
                        ports,
                        arguments.value(Option.NETWORK),
                        arguments.value(ALLOW));
        Outcome<ExposedStatus> added = console.agent().call(Routes.ADD_EXPOSED, request);
        if (arguments.has(Option.JSON)) {
            console.out().println(added.jsonText());
        } else {
            print(List.of(added.get()), console);
            console.printWarnings(added.get().warnings());
        }
    }

    private static void list(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(1, Option.JSON);
        List<ExposedStatus> all = console.agent().call(Routes.EXPOSED);
        if (arguments.has(Option.JSON)) {
            console.out().println(Message.jsonText(all));
        } else {
            print(all, console);
        }
    }

    private static void print(List<ExposedStatus> machines, Console console) {
        Table table = new Table("NAME", "ADDRESS", "NETWORK", "TARGET", "PORTS", "OWN RULE");
        machines.forEach(
                it ->
                        table.add(
                                it.name(),
                                it.address(),
                                it.network(),
                                it.target(),
                                it.ports(),
                                Objects.requireNonNullElse(it.allow(), "-")));
        table.print(console.out());
    }

    private static void remove(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(2, Option.IF_NEEDED, Option.JSON);
        Outcome<ExposedStatus> removed =
                IfNeeded.call(
                        arguments,
                        console,
                        Routes.REMOVE_EXPOSED,
                        Routes.REMOVE_EXPOSED_IF_NEEDED,
                        new ExposedRef(arguments.requiredOperand(1, "NAME")));
        if (arguments.has(Option.JSON)) {
            console.out().println(removed.jsonText());
        } else if (!removed.changed()) {
            console.out().println("This node exposes no machine with that name.");
        }
    }
}
