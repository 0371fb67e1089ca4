// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.control.MatrixRequest;
import warren.control.NodeStatus;
import warren.control.PeerStatus;
import warren.control.api.AgentClient;
import warren.control.api.PathInfo;
import warren.control.api.PeerDetail;
import warren.control.api.Routes;
import warren.control.api.RowDetail;
import warren.control.api.RowDetail.CellDetail;

/// Warns when a command affects nodes that depend on an entry point. A warning never fails the
/// command.
final class EntryPointWarnings {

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
            AgentClient agent = console.agent();
            List<PeerDetail> peers = agent.call(Routes.PEERS);
            List<PeerDetail> matches =
                    peers.stream()
                            .filter(it -> evicted != null && isMeant(it.peer(), evicted))
                            .toList();
            boolean forwards =
                    evicted == null
                            ? peers.stream()
                                    .anyMatch(it -> it.pathInfo().mayHaveRole(PathInfo.Role.CLIENT))
                            : matches.size() == 1 && forwards(matches.getFirst(), peers);
            NodeStatus self = forwards ? agent.call(Routes.STATUS).node() : null;
            if (self == null) {
                return;
            }
            Map<String, String> names = new TreeMap<>(Map.of(self.id(), self.name()));
            peers.stream()
                    .filter(it -> !(it.ephemeral() && it.peer().state().equals("dead")))
                    .map(PeerDetail::peer)
                    .filter(it -> !it.state().equals("left"))
                    .forEach(it -> names.put(it.id(), it.name()));
            String removed = evicted == null ? self.id() : matches.getFirst().peer().id();
            String name = evicted == null ? self.name() : matches.getFirst().peer().name();
            names.remove(removed);
            Set<String> clients = dependentClients(agent, removed, names.keySet());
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

    private static boolean isMeant(PeerStatus peer, String nameOrId) {
        return peer.name().equalsIgnoreCase(nameOrId) || peer.id().startsWith(nameOrId);
    }

    /// The IDs of those `others` whose only entry point is `removed`.
    private static Set<String> dependentClients(
            AgentClient agent, String removed, Set<String> others) throws IOException {
        Map<String, List<CellDetail>> toRemoved = connections(agent, others, Set.of(removed));
        Map<String, List<CellDetail>> toOthers = connections(agent, toRemoved.keySet(), others);
        return toRemoved.entrySet().stream()
                .filter(
                        it ->
                                !hasAlternative(
                                        it.getValue(),
                                        toOthers.getOrDefault(it.getKey(), List.of())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// Whether a client can use another entry point. An offline client has no working connection,
    /// but can return to any entry point that reports it as a client.
    private static boolean hasAlternative(List<CellDetail> toRemoved, List<CellDetail> toOthers) {
        boolean offline = toRemoved.stream().noneMatch(EntryPointWarnings::works);
        return toOthers.stream()
                .anyMatch(
                        it ->
                                works(it)
                                        || (offline
                                                && it.pathInfo().peerRole()
                                                        == PathInfo.Role.CLIENT));
    }

    private static boolean works(CellDetail path) {
        return path.pathInfo().kind() != PathInfo.Kind.NONE && !path.cell().down();
    }

    /// Whether the node may be an entry point. An older agent shows that only in its paths: the
    /// node is its entry point, or relays to another peer. A client does neither.
    private static boolean forwards(PeerDetail node, List<PeerDetail> peers) {
        return node.acceptsWebSocket()
                || node.pathInfo().mayHaveRole(PathInfo.Role.ENTRY_POINT)
                || peers.stream().anyMatch(it -> node.peer().name().equals(it.pathInfo().relay()));
    }

    /// The current or last connections from the `clients` to the `entryPoints`, by client ID. Both
    /// ends are asked, because a busy node may not respond in time.
    private static Map<String, List<CellDetail>> connections(
            AgentClient agent, Set<String> clients, Set<String> entryPoints) throws IOException {
        Map<String, List<CellDetail>> found = new TreeMap<>();
        for (RowDetail row : matrix(agent, clients, entryPoints)) {
            cells(row, PathInfo.Role.ENTRY_POINT)
                    .filter(it -> entryPoints.contains(it.cell().id()))
                    .forEach(it -> add(found, row.id(), it));
        }
        for (RowDetail row : matrix(agent, entryPoints, clients)) {
            if (entryPoints.contains(row.id())) {
                cells(row, PathInfo.Role.CLIENT).forEach(it -> add(found, it.cell().id(), it));
            }
        }
        found.keySet().retainAll(clients);
        return found;
    }

    private static void add(
            Map<String, List<CellDetail>> byClient, String client, CellDetail cell) {
        byClient.computeIfAbsent(client, _ -> new ArrayList<>()).add(cell);
    }

    private static Stream<CellDetail> cells(RowDetail row, PathInfo.Role peerRole) {
        return row.cells().stream().filter(it -> it.pathInfo().mayHaveRole(peerRole));
    }

    private static List<RowDetail> matrix(AgentClient agent, Set<String> from, Set<String> to)
            throws IOException {
        List<RowDetail> all = new ArrayList<>();
        for (List<String> rows : pages(from)) {
            for (List<String> columns : pages(to)) {
                all.addAll(agent.call(Routes.MATRIX, new MatrixRequest(rows, columns)));
            }
        }
        return all;
    }

    private static List<List<String>> pages(Set<String> ids) {
        return ids.stream().gather(Gatherers.windowFixed(MatrixRequest.MAX_NODES)).toList();
    }
}
