// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import warren.control.NodeRequest;
import warren.control.PingReport;
import warren.control.Routes;

/// `warren ping`: the path to a node, its latency and its MTU.
final class PingCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "ping",
                    "show latency and path MTU to a node",
                    List.of("NODE"),
                    List.of(Option.JSON),
                    PingCommand::run);

    private PingCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        PingReport report =
                console.agent().call(Routes.PING, new NodeRequest(arguments.operand(0)));

        if (arguments.has(Option.JSON)) {
            console.out().println(report.jsonText());
        } else {
            print(report, console.out());
            if (report.diagnosis() != null) {
                console.report().print(report.diagnosis());
            }
        }
        if (report.hops().getFirst().micros().isEmpty()) {
            console.printError(
                    report.name()
                            + " is not responding; run `warren why "
                            + report.name()
                            + "` to find the cause");
            return Exit.FAILED;
        }
        return Exit.DONE;
    }

    private static void print(PingReport report, PrintStream out) {
        String endpoint = PeersCommand.shownEndpoint(report.pathInfo(), report.endpoint());
        String at = endpoint == null ? "" : " at " + endpoint;
        out.println(report.name() + ": " + report.path() + at + ", MTU " + report.mtu());
        Table table = new Table("FROM", "TO", ">ANSWERED", ">MIN MS", ">MAX MS");
        for (PingReport.Hop hop : report.hops()) {
            List<Long> micros = hop.micros().stream().sorted().toList();
            table.add(
                    hop.from(),
                    hop.to(),
                    micros.size() + " of " + hop.sent(),
                    micros.isEmpty() ? "-" : millis(micros.getFirst()),
                    micros.isEmpty() ? "-" : millis(micros.getLast()));
        }
        table.print(out);
    }

    private static String millis(long micros) {
        return String.format(Locale.ROOT, "%.1f", micros / 1000.0);
    }
}
