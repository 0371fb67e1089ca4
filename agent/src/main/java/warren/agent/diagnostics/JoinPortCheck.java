// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.List;
import warren.agent.map.NetworkMap;
import warren.agent.map.SelectedPath;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.control.Step;
import warren.net.IpAddress;

/// Interprets other members' attempts to connect to this node's join port. A failed attempt shows
/// that the port is blocked only if the network of neither node can explain the failure. Pure.
final class JoinPortCheck {
    private JoinPortCheck() {}

    /// Whether this node is behind NAT, or connects to an entry point over WebSocket.
    static boolean isRestricted(NetworkMap map) {
        return map.paths().nat() != null || usesEntryPoint(map);
    }

    static boolean usesEntryPoint(NetworkMap map) {
        return map.peers().stream()
                .anyMatch(
                        it ->
                                map.path(it.id()) instanceof SelectedPath.WebSocket path
                                        && path.isToEntryPoint());
    }

    /// Whether the peer's own network may block the connection. Earlier releases do not say so in
    /// their response. A node behind NAT advertises relays, and the NAT's address after its own.
    static boolean isRestricted(NetworkMap map, Member peer) {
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

    /// Makes the failures that prove nothing inconclusive.
    ///
    /// @param restricted whether this node or the members that were asked are in a restricted
    ///     network
    static List<Step> interpret(String self, List<Step> attempts, boolean restricted) {
        boolean open = attempts.stream().anyMatch(it -> it.state() == Step.State.GOOD);
        if (!open && !restricted) {
            return attempts;
        }
        String reason =
                open
                        ? "though another node can"
                        : "which NAT or a restricted network at either end can explain";
        return attempts.stream()
                .map(it -> it.isBad() ? inconclusive(it, self, reason) : it)
                .toList();
    }

    private static Step inconclusive(Step failed, String self, String reason) {
        return Step.unknown(
                failed.node(),
                failed.about(),
                "%s cannot connect to %s, %s".formatted(failed.node(), self, reason));
    }
}
