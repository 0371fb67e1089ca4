// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.Status;

/// `warren status`: this node, its cluster and its containers.
final class StatusCommand {
    private static final Option CHECK =
            Option.flag(
                    "--check",
                    "exit with 1 if there is a problem or this host is not in a cluster");

    private static final Option VERBOSE =
            Option.flag("--verbose", "also show the commit, keys, capabilities and blocks");

    static final Subcommand COMMAND =
            new Subcommand(
                    "status",
                    "show this node's health, cluster and containers",
                    List.of(),
                    List.of(CHECK, VERBOSE, Watch.OPTION, Option.JSON),
                    StatusCommand::run);

    private StatusCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        boolean json = arguments.has(Option.JSON);
        if (arguments.has(Watch.OPTION)) {
            if (arguments.has(CHECK)) {
                throw new UsageException("--check and --watch cannot be combined");
            }
            return Watch.run(
                    console,
                    json,
                    out -> print(console, console.agent().call(Routes.STATUS), arguments, out));
        }
        Status status = console.agent().call(Routes.STATUS);

        print(console, status, arguments, console.out());
        PendingRestart.report(console);
        if (arguments.has(CHECK)
                && (!status.diagnoses().isEmpty() || status.state() != Status.State.JOINED)) {
            console.printError(
                    status.diagnoses().isEmpty()
                            ? "this host is not in a cluster"
                            : "this node reports problems");
            return Exit.FAILED;
        }
        return Exit.DONE;
    }

    private static void print(
            Console console, Status status, Arguments arguments, PrintStream out) {
        StatusExtras extras = StatusExtras.fetch(console, status);
        if (arguments.has(Option.JSON)) {
            out.println(extras.addTo(status));
        } else {
            StatusText.print(
                    status,
                    extras,
                    arguments.has(VERBOSE),
                    new ReportText(out, console.report().columns()));
        }
    }
}
