// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import warren.control.ConnectionReport;
import warren.control.ConnectionSummary;
import warren.control.ConnectionsRequest;
import warren.control.MissingNode;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.text.NameList;

/// `warren connections`: who has recently talked to whom, on all nodes.
final class ConnectionsCommand {
    /// Conntrack keeps a TCP connection for only 10 s after a reset.
    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(4);

    private static final Option WATCH = Option.flag("--watch", "keep collecting until interrupted");
    private static final int NODES_SHOWN = 20;
    private static final String PERIOD =
            "This covers open connections, TCP connections and refusals of the last 2 minutes, and other traffic of the last 30 s. A connection that ended with a reset is listed for 10 s.";

    static final Subcommand COMMAND =
            new Subcommand(
                    "connections",
                    "list who has recently connected to whom, or was refused",
                    List.of("[NAME]"),
                    List.of(WATCH, Option.JSON),
                    ConnectionsCommand::run);

    private ConnectionsCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        var request = new ConnectionsRequest(arguments.optionalOperand(0));
        boolean json = arguments.has(Option.JSON);
        if (!arguments.has(WATCH)) {
            print(
                    console.agent().call(Routes.CONNECTIONS, request),
                    PERIOD,
                    json,
                    console.report());
            return Exit.DONE;
        }
        var collected = new CollectedConnections();
        long startNanos = System.nanoTime();
        return Watch.run(
                console,
                json,
                out -> {
                    ConnectionReport next = console.agent().call(Routes.CONNECTIONS, request);
                    collected.add(next.connections());
                    String period =
                            "This covers the %s of watching, and up to 2 minutes before. The figures are the highest seen at one time."
                                    .formatted(
                                            Quantity.age(
                                                    TimeUnit.NANOSECONDS.toSeconds(
                                                            System.nanoTime() - startNanos)));
                    print(
                            new ConnectionReport(collected.list(), next.missing()),
                            period,
                            json,
                            new ReportText(out, console.report().columns()));
                },
                SAMPLE_INTERVAL);
    }

    static void print(ConnectionReport report, String period, boolean json, ReportText text) {
        if (json) {
            text.out().println(report.jsonText());
            return;
        }
        if (report.connections().isEmpty()) {
            text.out().println("No recent connections.");
        } else {
            Table table =
                    new Table("CLIENT", "SERVER", "NETWORK", ">PORT", ">CONNECTIONS", ">BYTES");
            for (ConnectionSummary each : report.connections()) {
                Long bytes = each.bytes();
                table.add(
                        title(each.client()),
                        title(each.server()),
                        each.network(),
                        each.portText(),
                        each.refused() ? "refused" : String.valueOf(each.connections()),
                        bytes == null ? "-" : Quantity.bytes(bytes));
            }
            table.print(text.out());
        }
        text.out().println();
        text.paragraph("", period);
        describe(report.missing()).forEach(it -> text.paragraph("incomplete: ", it));
    }

    /// An address is followed by its node, and a node or device is marked as such.
    static String title(ConnectionSummary.End end) {
        return switch (end.kind()) {
            case NODE -> end.name() + " (node)";
            case DEVICE -> end.name() + " (device)";
            case CONTAINER, EXPOSED, UNKNOWN ->
                    end.name().equals(end.address()) && !end.nodes().isEmpty()
                            ? end.name() + " on " + end.nodes().getFirst()
                            : end.name();
        };
    }

    /// One sentence for each reason.
    static List<String> describe(Collection<MissingNode> missing) {
        Map<MissingNode.Reason, List<String>> byReason =
                missing.stream()
                        .collect(
                                Collectors.groupingBy(
                                        MissingNode::reason,
                                        TreeMap::new,
                                        Collectors.mapping(
                                                MissingNode::name, Collectors.toList())));
        return byReason.entrySet().stream()
                .map(
                        it -> {
                            String nodes = NameList.of(it.getValue(), NODES_SHOWN);
                            return switch (it.getKey()) {
                                case SILENT, UNKNOWN -> nodes + " did not answer";
                                case OUTDATED ->
                                        "version 0.3.0 on " + nodes + " cannot list connections";
                                case INCOMPLETE ->
                                        "only a part of the traffic on "
                                                + nodes
                                                + " could be listed";
                            };
                        })
                .toList();
    }
}
