// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.control.AgentClient;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.Remedy;

/// Warns before the eviction of the only relay between this node and some of its peers.
final class RelayWarning {
    private RelayWarning() {}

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
