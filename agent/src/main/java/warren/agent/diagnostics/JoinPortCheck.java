// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.List;
import warren.agent.map.NetworkMap;
import warren.agent.map.SelectedPath;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.control.Step;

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
        NodeContent content = peer.record().content();
        return path == null
                || path.isIndirect()
                || (!content.relays().isEmpty() && content.endpoints().size() > 1);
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
