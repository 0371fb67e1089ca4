// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import warren.agent.map.TunnelHealth;
import warren.cluster.node.NodeId;

/// Logs the changes of a peer's path that explain an interruption of traffic. Changes between
/// direct endpoints that work are routine, and are left out.
final class PathLog {
    private static final Logger LOG = System.getLogger(PathLog.class.getName());

    private PathLog() {}

    static Transitions transitions(NodeId peer) {
        return (from, to, reason) ->
                LOG.log(
                        Level.DEBUG,
                        "transition id={0} from={1} to={2} reason={3}",
                        peer,
                        from,
                        to,
                        reason);
    }

    /// @param before the peer's previous summary
    static void changed(Peer peer, Peer.Summary before) {
        Peer.Summary now = peer.summary();
        boolean moved = !Objects.equals(before.at(), now.at());
        boolean rechecked = before.health() != now.health();
        if (((moved || rechecked) && (isUnusual(peer, before) || isUnusual(peer, now)))
                || !Objects.equals(before.vxlan(), now.vxlan())) {
            LOG.log(
                    Level.INFO,
                    "path changed id={0} endpoint={1} kind={2} vxlan={3} trial={4} check={5}",
                    peer.id(),
                    now.at(),
                    peer.path().kind(),
                    now.vxlan() != null,
                    peer.path().isOnTrial(),
                    now.health());
        }
    }

    private static boolean isUnusual(Peer peer, Peer.Summary path) {
        return path.health().blamesPath()
                || path.health() == TunnelHealth.ECHOES_DROPPED
                || (path.at() != null && !peer.kind(path.at()).isDirectUdp());
    }
}
