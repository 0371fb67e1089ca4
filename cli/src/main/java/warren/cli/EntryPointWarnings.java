// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.control.AgentClient;
import warren.control.Diagnosis;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.Remedy;
import warren.control.Routes;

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
            List<PeerStatus> peers = agent.call(Routes.PEERS);
            List<PeerStatus> matches =
                    peers.stream().filter(it -> evicted != null && isMeant(it, evicted)).toList();
            if (matches.size() == 1) {
                RelayWarning.warnOfEviction(matches.getFirst(), peers, console);
            }
            boolean forwards =
                    evicted == null
                            ? peers.stream()
                                    .anyMatch(
                                            it -> it.pathInfo().peerRole() == PathInfo.Role.CLIENT)
                            : matches.size() == 1 && matches.getFirst().acceptsWebSocket();
            NodeStatus self = forwards ? agent.call(Routes.STATUS).node() : null;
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
            Set<String> expiring =
                    peers.stream()
                            .filter(it -> it.ephemeral() && it.state().equals("dead"))
                            .map(it -> it.id())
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
}
