// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.control.NodeStatus;
import warren.control.PeerStatus;
import warren.control.api.AgentClient;
import warren.control.api.Diagnosis;
import warren.control.api.PathInfo;
import warren.control.api.PeerDetail;
import warren.control.api.Remedy;
import warren.control.api.Routes;

/// Warns when a command affects nodes that depend on an entry point. A warning never fails the
/// command.
final class EntryPointWarnings {

    private EntryPointWarnings() {}

    static void warnOfFailedListener(Console console) {
        try {
            for (Diagnosis finding : console.agent().call(Routes.STATUS).diagnoses()) {
                if (finding.code().equals("websocket-failed") && finding.node() == null) {
                    console.warn(
                            "nodes that need WebSocket may be unable to join: "
                                    + finding.summary());
                    console.errors().details(finding.evidence(), finding.remedies());
                }
            }
        } catch (IOException _) {
            // The invitation is valid regardless.
        }
    }

    /// Names the members whose only entry point or relay is about to be removed.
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
            if (matches.size() == 1) {
                RelayWarning.warnOfEviction(matches.getFirst().peer(), peers, console);
            }
            boolean forwards =
                    evicted == null
                            ? peers.stream()
                                    .anyMatch(it -> it.pathInfo().mayHaveRole(PathInfo.Role.CLIENT))
                            : matches.size() == 1 && forwards(matches.getFirst(), peers);
            NodeStatus self = forwards ? agent.call(Routes.STATUS).status().node() : null;
            if (self == null) {
                return;
            }
            Map<String, String> names = new TreeMap<>(Map.of(self.id(), self.name()));
            peers.stream()
                    .map(PeerDetail::peer)
                    .filter(it -> !it.state().equals("left"))
                    .forEach(it -> names.put(it.id(), it.name()));
            String removed = evicted == null ? self.id() : matches.getFirst().peer().id();
            String name = evicted == null ? self.name() : matches.getFirst().peer().name();
            names.remove(removed);
            Set<String> expiring =
                    peers.stream()
                            .filter(it -> it.ephemeral() && it.peer().state().equals("dead"))
                            .map(it -> it.peer().id())
                            .collect(Collectors.toSet());
            Set<String> clients = DependentClients.find(agent, removed, names.keySet(), expiring);
            if (!clients.isEmpty()) {
                String cutOff =
                        clients.stream().map(names::get).sorted().collect(Collectors.joining(", "));
                console.warn(
                        "removing %s cuts off the nodes that have no other entry point: %s"
                                .formatted(name, cutOff),
                        Remedy.of(
                                "set `websocket = 443` on another member, restart its agent, and pipe"
                                        + " its `warren invite` into `warren join -` on those nodes"));
            }
        } catch (IOException _) {
            // The command itself reports the failure.
        }
    }

    private static boolean isMeant(PeerStatus peer, String nameOrId) {
        return peer.name().equalsIgnoreCase(nameOrId) || peer.id().startsWith(nameOrId);
    }

    /// Whether the node may be an entry point. An older agent shows that only in its paths: the
    /// node is its entry point, or relays to another peer. A client does neither.
    private static boolean forwards(PeerDetail node, List<PeerDetail> peers) {
        return node.acceptsWebSocket()
                || node.pathInfo().mayHaveRole(PathInfo.Role.ENTRY_POINT)
                || peers.stream().anyMatch(it -> node.peer().name().equals(it.pathInfo().relay()));
    }
}
