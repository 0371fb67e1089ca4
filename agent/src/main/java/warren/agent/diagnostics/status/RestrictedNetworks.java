// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.List;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.net.IpAddress;
import warren.paths.SelectedPath;

/// Recognizes the networks in which a failed TCP connection is normal, and so proves no fault.
/// Pure.
public final class RestrictedNetworks {
    private RestrictedNetworks() {}

    /// Whether this node is behind NAT, or connects to an entry point over WebSocket.
    public static boolean isRestricted(NetworkMap map) {
        return map.paths().nat() != null || usesEntryPoint(map);
    }

    static boolean usesEntryPoint(NetworkMap map) {
        return !entryPointsInUse(map).isEmpty();
    }

    /// The names of the entry points that this node reaches over WebSocket.
    public static List<String> entryPointsInUse(NetworkMap map) {
        return map.peers().stream()
                .filter(it -> isEntryPointInUse(map, it))
                .map(it -> it.record().name())
                .toList();
    }

    static boolean isEntryPointInUse(NetworkMap map, Member peer) {
        return map.path(peer.id()) instanceof SelectedPath.WebSocket path && path.isToEntryPoint();
    }

    /// Whether the peer's own network may block the connection. Earlier releases do not say so in
    /// their response. A node behind NAT advertises relays, and lists the NAT's address after its
    /// own address.
    public static boolean isRestricted(NetworkMap map, Member peer) {
        SelectedPath path = map.path(peer.id());
        return path == null || path.isIndirect() || isBehindNat(peer.record().content());
    }

    private static boolean isBehindNat(NodeContent node) {
        return !node.relays().isEmpty() && node.endpoints().size() > 1;
    }

    /// Whether a router may refuse a connection to one of a peer's addresses, so that a refusal
    /// does not show that the peer's host is up.
    ///
    /// @param firewalled whether the connection crosses a firewall that keeps this node on
    ///     WebSocket
    static boolean mayRouterRefuse(NodeContent peer, IpAddress address, boolean firewalled) {
        return firewalled
                || (isBehindNat(peer)
                        && peer.endpoints().getLast().host().equals(address.toString()));
    }
}
