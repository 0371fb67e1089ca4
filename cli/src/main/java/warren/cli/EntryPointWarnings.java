// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import warren.control.ControlClient;
import warren.control.Finding;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.MatrixRow.Cell;
import warren.control.NodeStatus;
import warren.control.PeerStatus;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.websocket.Loopback;

/// Warns when a command affects nodes that depend on an entry point. A warning never fails the
/// command.
final class EntryPointWarnings {
    /// The path between an entry point and its client, as either end reports it.
    private static final String WEBSOCKET = "websocket";

    private static final Pattern LOOPBACK = Pattern.compile("(127[.0-9]+):" + Loopback.PORT);

    private EntryPointWarnings() {}

    static void warnOfFailedListener(Console console) {
        try {
            for (Finding finding : console.client().status().findings()) {
                if (finding.code().equals("websocket-failed") && finding.node() == null) {
                    console.warn(
                            "nodes that need WebSocket may be unable to join: " + finding.line());
                }
            }
        } catch (IOException _) {
            // The invitation is valid regardless.
        }
    }

    /// Names the members whose only entry point is about to be removed.
    ///
    /// @param evicted a name or the start of an ID; null if this node leaves
    static void warnOfRemoval(@Nullable String evicted, Console console) {
        try {
            ControlClient agent = console.client();
            List<PeerStatus> peers = agent.peers();
            List<PeerStatus> matches =
                    peers.stream()
                            .filter(
                                    it ->
                                            evicted != null
                                                    && (it.name().equalsIgnoreCase(evicted)
                                                            || it.id().startsWith(evicted)))
                            .toList();
            boolean forwards =
                    evicted == null
                            ? peers.stream().anyMatch(it -> role(it) == Loopback.Role.CLIENT)
                            : matches.size() == 1 && forwards(matches.getFirst(), peers);
            NodeStatus self = forwards ? agent.status().node() : null;
            if (self == null) {
                return;
            }
            Map<String, String> names = new TreeMap<>(Map.of(self.id(), self.name()));
            peers.stream()
                    .filter(it -> !it.state().equals("left"))
                    .forEach(it -> names.put(it.id(), it.name()));
            String removed = evicted == null ? self.id() : matches.getFirst().id();
            String name = evicted == null ? self.name() : matches.getFirst().name();
            names.remove(removed);
            Set<String> clients = connected(agent, names.keySet(), Set.of(removed), _ -> true);
            clients.removeAll(connected(agent, clients, names.keySet(), it -> !it.down()));
            if (!clients.isEmpty()) {
                String cutOff =
                        clients.stream().map(names::get).sorted().collect(Collectors.joining(", "));
                console.warn(
                        ("removing %s cuts off the nodes that have no other entry point: %s;"
                                        + " set `websocket = 443` on another member, restart its agent, and pipe"
                                        + " its `warren invite` into `warren join -` on those nodes")
                                .formatted(name, cutOff));
            }
        } catch (IOException _) {
            // The agent runs an earlier release, or the command itself reports the failure.
        }
    }

    /// Whether the node is this node's entry point, or relays to another peer. A client does
    /// neither.
    private static boolean forwards(PeerStatus node, List<PeerStatus> peers) {
        return role(node) == Loopback.Role.TUNNEL
                || peers.stream().anyMatch(it -> it.path().endsWith("relayed by " + node.name()));
    }

    private static Loopback.@Nullable Role role(PeerStatus peer) {
        String endpoint = peer.endpoint();
        if (endpoint == null || !peer.path().equals(WEBSOCKET)) {
            return null;
        }
        Matcher local = LOOPBACK.matcher(endpoint);
        return local.matches()
                ? Loopback.role(Endpoint.of(IpAddress.parse(local.group(1)), Loopback.PORT))
                : null;
    }

    /// The IDs of those `nodes` that have a WebSocket path to any of the `targets`. Both ends are
    /// asked, because a busy node may not respond in time.
    private static Set<String> connected(
            ControlClient agent, Set<String> nodes, Set<String> targets, Predicate<Cell> counts)
            throws IOException {
        Predicate<Cell> wanted = counts.and(it -> it.path().equals(WEBSOCKET));
        Set<String> found = new TreeSet<>();
        for (MatrixRow row : matrix(agent, nodes, targets)) {
            if (row.cells().stream().anyMatch(wanted.and(it -> targets.contains(it.id())))) {
                found.add(row.id());
            }
        }
        for (MatrixRow row : matrix(agent, targets, nodes)) {
            if (targets.contains(row.id())) {
                row.cells().stream().filter(wanted).map(Cell::id).forEach(found::add);
            }
        }
        found.retainAll(nodes);
        return found;
    }

    private static List<MatrixRow> matrix(ControlClient agent, Set<String> from, Set<String> to)
            throws IOException {
        List<MatrixRow> all = new ArrayList<>();
        for (List<String> rows : pages(from)) {
            for (List<String> columns : pages(to)) {
                all.addAll(agent.matrix(new MatrixRequest(rows, columns)));
            }
        }
        return all;
    }

    private static List<List<String>> pages(Set<String> ids) {
        return ids.stream().gather(Gatherers.windowFixed(MatrixRequest.MAX_NODES)).toList();
    }
}
