// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import org.jspecify.annotations.Nullable;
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
        boolean forward =
                nodes.size() <= GossipLayout.MAX_RUMOURED_NODES; // a full table is not spread
        int contradicted = 0;
        int pinged = 0;
        for (KnownNode node : nodes) {
            MemberEntry dead = wouldRevive(node);
            if (dead != null) {
                if (node.record().replaces(dead.record)) {
                    table.learn(KnownNode.unheard(node.record()), self.id, forward, nowNanos);
                }
                // Only one end pings, because handshakes that cross cancel each other.
                if (self.id.compareTo(dead.id) < 0 && pinged++ < GossipLayout.RING_PEERS) {
                    detector.ping(dead);
                }
                continue;
            }
            boolean conflicting = contradictsLocalState(node);
            contradicted += conflicting ? 1 : 0;
            boolean recordOnly = (conflicting && !forward) || accusesSelf(node);
            table.learn(
                    recordOnly ? KnownNode.unheard(node.record()) : node,
                    self.id,
                    forward,
                    nowNanos);
        }
        if (!forward && contradicted >= GossipLayout.ROLL_CALL_AT) {
            rollCalls.call(nowNanos); // the answer came from the other side of a partition
        }
    }

    /// The entry of a failed node that the other side lists as running, or null. An exchange
    /// outside the tunnel does not show that the node is reachable again, even with a newer record.
    private @Nullable MemberEntry wouldRevive(KnownNode node) {
        MemberEntry known = roster.get(node.record().id());
        boolean running = node.state() == MemberState.ALIVE || node.state() == MemberState.SUSPECT;
        return running && known != null && hasFailed(known) ? known : null;
    }

    /// A node refutes only accusations that arrive through the tunnel. If it can send but not
    /// receive there, it would otherwise come back to life after every join exchange.
    private boolean accusesSelf(KnownNode node) {
        return node.record().id().equals(self.id) && node.state() != MemberState.ALIVE;
    }

    /// A suspect with incarnation 0 has merely not been heard yet.
    private static boolean hasFailed(MemberEntry entry) {
        return entry.state == MemberState.DEAD
                || (entry.state == MemberState.SUSPECT && entry.incarnation > 0);
    }

    private boolean contradictsLocalState(KnownNode node) {
        MemberEntry known = roster.get(node.record().id());
        return node.state() == MemberState.DEAD
                && known != null
                && known.state == MemberState.ALIVE;
    }

    /// Adds the nodes from our own disk.
    void restore(List<KnownNode> nodes, long nowNanos) {
        for (KnownNode node : nodes) {
            table.restore(node, nowNanos);
        }
    }
}
