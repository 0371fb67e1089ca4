// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.AgentClient;
import warren.control.Diagnosis;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.Status;

/// Warns when a command affects nodes that depend on an entry point or a relay. A warning never
/// fails the command.
final class ForwarderWarnings {

    private ForwarderWarnings() {}

    static void warnOfFailedListener(Console console) {
        for (Diagnosis finding :
                console.ask(Routes.STATUS).map(Status::diagnoses).orElse(List.of())) {
            if (ProblemCode.WEBSOCKET_FAILED.matches(finding) && finding.node() == null) {
                console.warn(
                        "nodes that need WebSocket may be unable to join: " + finding.summary());
                console.errors().details(finding.evidence(), finding.remedies());
            }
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
                warnOfEviction(matches.getFirst(), peers, console);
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

    static void warnOfEviction(PeerStatus relay, List<PeerStatus> peers, Console console) {
        try {
            List<String> cutOff = dependents(console.agent(), relay, peers);
            if (!cutOff.isEmpty()) {
                console.warn(
                        "removing %s may cut this node off from the peers that have no other relay: %s"
                                .formatted(relay.name(), String.join(", ", cutOff)),
                        Remedy.of(
                                "keep or add a member with a public address and an open relay port"));
            }
        } catch (IOException _) {
            // The command itself reports the failure.
        }
    }

    /// The names of the relayed peers for which no other member has a direct path to both ends.
    private static List<String> dependents(
            AgentClient agent, PeerStatus relay, List<PeerStatus> peers) throws IOException {
        Map<String, String> relayed = new HashMap<>();
        Set<String> spares = new HashSet<>();
        for (PeerStatus peer : peers) {
            PathInfo path = peer.pathInfo();
            if (!peer.state().equals("alive") || peer.id().equals(relay.id())) {
                continue;
            }
            if (path.kind() == PathInfo.Kind.RELAYED && relay.name().equals(path.relay())) {
                relayed.put(peer.id(), peer.name());
            } else if (path.kind() == PathInfo.Kind.DIRECT || path.kind() == PathInfo.Kind.VXLAN) {
                spares.add(peer.id());
            }
        }
        relayed.keySet()
                .removeAll(DependentClients.reachedDirectly(agent, relayed.keySet(), spares));
        return relayed.values().stream().sorted().toList();
    }
}
