// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import warren.control.Message;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.WorkerRights;
import warren.control.text.NameList;
import warren.net.port.Loopback;

/// `warren peers`: the other nodes, and how this one reaches them.
final class PeersCommand {
    /// Enough digits to distinguish the nodes of a cluster; `--json` prints the whole id.
    private static final int SHORT_ID = 8;

    static final Subcommand COMMAND =
            new Subcommand(
                    "peers",
                    "list the other nodes and the path to each",
                    List.of(),
                    List.of(Watch.OPTION, Option.JSON),
                    PeersCommand::run);

    private PeersCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        boolean json = arguments.has(Option.JSON);
        if (arguments.has(Watch.OPTION)) {
            return Watch.run(console, json, out -> print(console, json, out));
        }
        print(console, json, console.out());
        return Exit.DONE;
    }

    private static void print(Console console, boolean json, PrintStream out) throws IOException {
        List<PeerStatus> peers = console.agent().call(Routes.PEERS);
        if (json) {
            out.println(Message.jsonText(peers));
        } else {
            print(peers, new ReportText(out, console.report().columns()));
        }
    }

    static void print(List<PeerStatus> peers, ReportText report) {
        PrintStream out = report.out();
        if (peers.isEmpty()) {
            out.println("No peers: this is the only node in the cluster.");
            return;
        }
        Table table =
                new Table(
                        "NAME",
                        "ID",
                        "STATE",
                        "PATH",
                        "ENDPOINT",
                        ">HANDSHAKE",
                        ">RECEIVED",
                        ">SENT",
                        ">MTU",
                        "VERSION",
                        "CAPABILITIES",
                        "ROLE",
                        "BLOCKS");
        for (PeerStatus peer : peers) {

            String endpoint = shownEndpoint(peer.pathInfo(), peer.endpoint());
            table.add(
                    peer.name(),
                    peer.id().substring(0, Math.min(SHORT_ID, peer.id().length())),
                    peer.ephemeral() ? peer.state() + " (ephemeral)" : peer.state(),
                    peer.path(),
                    endpoint == null ? "-" : endpoint,
                    Quantity.age(peer.lastHandshakeSeconds()),
                    Quantity.bytes(peer.rxBytes()),
                    Quantity.bytes(peer.txBytes()),
                    String.valueOf(peer.mtu()),
                    version(peer.version()),
                    peer.capabilities().isEmpty() ? "-" : String.join(",", peer.capabilities()),
                    peer.worker() == null ? "admin" : "worker",
                    peer.blocks().isEmpty() ? "-" : String.join(" ", peer.blocks()));
        }
        table.print(out);
        printLimits(peers, report);
        peers.stream()
                .flatMap(peer -> peer.problems().stream())
                .distinct()
                .forEach(problem -> report.paragraph("problem: ", problem));
    }

    /// Workers with the same limits, such as CI runners, share a line.
    private static void printLimits(List<PeerStatus> peers, ReportText report) {
        Map<String, List<String>> workers = new TreeMap<>();
        for (PeerStatus peer : peers) {
            WorkerRights rights = peer.worker();
            if (rights != null && !peer.state().equals("left")) {
                workers.computeIfAbsent(rights.describe(), _ -> new ArrayList<>()).add(peer.name());
            }
        }
        workers.forEach(
                (limits, names) ->
                        report.paragraph("limits: ", NameList.of(names, 3) + " (" + limits + ")"));
    }

    static String version(@Nullable String version) {
        return version == null ? "unknown" : version;
    }

    /// Null over WebSocket, where the tunnel's endpoint is on loopback and would mislead. The
    /// tunnel keeps that endpoint while the path is down.
    static @Nullable String shownEndpoint(PathInfo path, @Nullable String endpoint) {
        boolean loopback =
                endpoint != null
                        && endpoint.startsWith("127.")
                        && endpoint.endsWith(":" + Loopback.PORT);
        return loopback || path.kind() == PathInfo.Kind.WEBSOCKET ? null : endpoint;
    }
}
