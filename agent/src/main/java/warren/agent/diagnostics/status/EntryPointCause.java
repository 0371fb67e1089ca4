// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.List;
import java.util.Optional;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.status.PeerEvidence.Fact;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.websocket.EntryFailure;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.paths.SelectedPath;

/// Decides whether a failed WebSocket connection explains why a peer does not answer. Pure.
final class EntryPointCause {
    private EntryPointCause() {}

    /// Whether the peer is outside this node's LAN, while no entry point answers and no other node
    /// outside the LAN answers over UDP.
    static boolean needsEntryPoint(
            Member peer, List<Member> answering, NetworkMap map, HostNetwork here) {
        for (Member other : answering) {
            boolean provesUdp = !isOverWebSocket(other, map) && !isNear(other, here);
            if (!other.id().equals(peer.id())
                    && (provesUdp || other.record().entryPoint() != null)) {
                return false;
            }
        }
        return isOverWebSocket(peer, map) || !isNear(peer, here);
    }

    private static boolean isOverWebSocket(Member peer, NetworkMap map) {
        return map.path(peer.id()) instanceof SelectedPath.WebSocket;
    }

    private static boolean isNear(Member peer, HostNetwork here) {
        return peer.record().content().endpoints().stream()
                .anyMatch(it -> it.isLiteral() && here.isNear(it.address()));
    }

    static Optional<EntryFailure> find(PeerEvidence peer, List<EntryFailure> failed) {
        if (peer.isConnected() || peer.has(Fact.PROBE_REPLY)) {
            return Optional.empty();
        }
        Optional<EntryFailure> own =
                failed.stream().filter(it -> it.entryPoint().equals(peer.id())).findFirst();
        return own.isEmpty() && peer.has(Fact.NEEDS_ENTRY_POINT)
                ? failed.stream().findFirst()
                : own;
    }

    /// A host that connects through an HTTP proxy needs no route to its peers.
    static boolean isRouteUnneeded(PeerEvidence peer, List<EntryFailure> failed) {
        Diagnosis route = peer.route();
        return route != null
                && ProblemCode.NO_UNDERLAY_ROUTE.matches(route)
                && find(peer, failed).filter(EntryFailure::viaProxy).isPresent();
    }
}
