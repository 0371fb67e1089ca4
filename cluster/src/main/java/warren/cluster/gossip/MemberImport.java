// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.MemberTable.Origin;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;

/// Adds nodes that the owner knows from another source than gossip: from its disk, or from a join
/// exchange, whose other side may see nodes dead that are alive here. Confined to the gossip loop.
final class MemberImport {
    private final MemberEntry self;
    private final Roster roster;
    private final MemberTable table;
    private final RollCalls rollCalls;
    private final FailureDetector detector;

    MemberImport(
            GossipContext context,
            MemberTable table,
            RollCalls rollCalls,
            FailureDetector detector) {
        this.detector = detector;
        this.self = context.self();
        this.roster = context.roster();
        this.table = table;
        this.rollCalls = rollCalls;
    }

    /// Adds the nodes that a holder of our newest secret sent.
    void learn(List<KnownNode> nodes, long nowNanos) {
        Origin origin =
                nodes.size() <= GossipLayout.MAX_RUMOURED_NODES ? Origin.RUMOUR : Origin.FULL_TABLE;
        int contradicted = 0;
        int pinged = 0;
        for (KnownNode node : nodes) {
            MemberEntry dead = wouldRevive(node);
            if (dead != null) {
                if (node.record().replaces(dead.record)) {
                    table.learn(KnownNode.unheard(node.record()), self.id, origin, nowNanos);
                }
                // Only one end pings, because handshakes that cross cancel each other.
                if (self.id.compareTo(dead.id) < 0 && pinged++ < GossipLayout.RING_PEERS) {
                    detector.ping(dead);
                }
                continue;
            }
            contradicted += (node.state().hasDied() && isAliveHere(node)) ? 1 : 0;
            table.learn(
                    accusesLiveNode(node) ? KnownNode.unheard(node.record()) : node,
                    self.id,
                    origin,
                    nowNanos);
        }
        if (origin == Origin.FULL_TABLE && contradicted >= GossipLayout.ROLL_CALL_AT) {
            rollCalls.call(nowNanos); // the answer came from the other side of a partition
        }
    }

    /// Our entry for `node` if the node has failed in our view but the other side of the join
    /// exchange lists it as running; otherwise null. A join exchange outside the tunnel does not
    /// prove that the node is reachable again, even if the exchange brings a newer record.
    private @Nullable MemberEntry wouldRevive(KnownNode node) {
        MemberEntry known = roster.get(node.record().id());
        return node.state().isPresent() && known != null && hasFailed(known) ? known : null;
    }

    /// Whether the other side of a join exchange reports a failure of this node, or of a node that
    /// is alive here. Such accusations count only if they arrive through the tunnel. Suppose that
    /// the accuser can receive through the tunnel but not send. Each join exchange would otherwise
    /// cause a refutation, and the accuser would again list as alive a node that it cannot reach.
    private boolean accusesLiveNode(KnownNode node) {
        if (node.record().id().equals(self.id)) {
            return node.state() != MemberState.ALIVE;
        }
        return isAliveHere(node)
                && node.state() != MemberState.ALIVE
                && node.state() != MemberState.LEFT;
    }

    /// A suspect with incarnation 0 has merely not been heard yet.
    private static boolean hasFailed(MemberEntry entry) {
        return entry.state.hasDied() || entry.hasGoneSilent();
    }

    private boolean isAliveHere(KnownNode node) {
        MemberEntry known = roster.get(node.record().id());
        return known != null && known.state == MemberState.ALIVE;
    }
}
