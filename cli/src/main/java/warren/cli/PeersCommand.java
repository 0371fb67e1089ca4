// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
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

    private static final Option VERBOSE =
            Option.flag("--verbose", "also show traffic, versions, keys, capabilities and blocks");

    static final Subcommand COMMAND =
            new Subcommand(
                    "peers",
                    "list the other nodes and the path to each",
                    List.of(),
                    List.of(VERBOSE, Watch.OPTION, Option.JSON),
                    PeersCommand::run);

    private PeersCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        boolean json = arguments.has(Option.JSON);
        if (arguments.has(Watch.OPTION)) {
            return Watch.run(console, json, out -> print(console, arguments, out));
        }
        print(console, arguments, console.out());
        return Exit.DONE;
    }

    private static void print(Console console, Arguments arguments, PrintStream out)
            throws IOException {
        List<PeerStatus> peers = console.agent().call(Routes.PEERS);
        if (arguments.has(Option.JSON)) {
            out.println(Message.jsonText(peers));
        } else {
            print(peers, arguments.has(VERBOSE), new ReportText(out, console.report().columns()));
        }
    }

    static void print(List<PeerStatus> peers, boolean verbose, ReportText report) {
        PrintStream out = report.out();
        if (peers.isEmpty()) {
            out.println("No peers: this is the only node in the cluster.");
            return;
        }
        // The internals would not fit a terminal even if they were wrapped.
        Table.of(peers, columns(peers, verbose))
                .print(verbose ? new ReportText(out, ReportText.UNLIMITED) : report);
        printLimits(peers, report);
        peers.stream()
                .flatMap(peer -> peer.problems().stream())
                .distinct()
                .forEach(problem -> report.paragraph("problem: ", problem));
    }

    private static SequencedMap<String, Function<PeerStatus, String>> columns(
            List<PeerStatus> peers, boolean verbose) {
        SequencedMap<String, Function<PeerStatus, String>> columns = new LinkedHashMap<>();
        columns.put("NAME", PeerStatus::name);
        // `warren forget` and `evict` need the ID if a host has joined again under its old name.
        if (verbose
                || peers.stream().anyMatch(it -> it.state().equals("dead"))
                || peers.stream().map(PeerStatus::name).distinct().count() < peers.size()) {
            columns.put("ID", it -> it.id().substring(0, Math.min(SHORT_ID, it.id().length())));
        }
        columns.put("ROLE", it -> it.worker() == null ? "admin" : "worker");
        columns.put("STATE", it -> it.ephemeral() ? it.state() + " (ephemeral)" : it.state());
        columns.put("PATH", PeerStatus::path);
        columns.put(
                "ENDPOINT",
                it -> Objects.requireNonNullElse(shownEndpoint(it.pathInfo(), it.endpoint()), ""));
        columns.put(">HANDSHAKE", it -> Quantity.age(it.lastHandshakeSeconds()));
        if (verbose) {
            columns.put(">RECEIVED", it -> Quantity.bytes(it.rxBytes()));
            columns.put(">SENT", it -> Quantity.bytes(it.txBytes()));
            columns.put(">MTU", it -> String.valueOf(it.mtu()));
            columns.put("VERSION", it -> version(it.version()));
            columns.put("PUBLIC KEY", PeerStatus::publicKey);
            columns.put("CAPABILITIES", it -> String.join(",", it.capabilities()));
            columns.put("BLOCKS", it -> String.join(" ", it.blocks()));
        }
        return columns;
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
