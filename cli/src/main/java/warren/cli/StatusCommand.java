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

    static final Subcommand COMMAND =
            new Subcommand(
                    "status",
                    "show this node's health, cluster and containers",
                    List.of(),
                    List.of(CHECK, Watch.OPTION, Option.JSON),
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
                    out -> print(console, console.agent().call(Routes.STATUS), json, out));
        }
        Status status = console.agent().call(Routes.STATUS);

        print(console, status, json, console.out());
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

    private static void print(Console console, Status status, boolean json, PrintStream out) {
        StatusExtras extras = StatusExtras.fetch(console, status);
        if (json) {
            out.println(extras.addTo(status));
        } else {
            StatusText.print(status, extras, new ReportText(out, console.report().columns()));
        }
    }
}
