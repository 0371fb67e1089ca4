// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;

/// The accusers of a suspect node and the time at which it counts as dead, after Lifeguard (arXiv
/// 1707.00788, section IV-B): long while only one node suspects it, shorter with each confirmation.
/// Confined to the gossip loop.
final class Suspicion {
    long deadlineNanos;

    /// The node's index in the list of suspects.
    int index;

    /// Whether another member has reported the suspect as FORGOTTEN. If so, the suspect becomes
    /// FORGOTTEN here too when the suspicion expires.
    boolean forgotten;

    /// The allowance for what has arrived from the suspect during this suspicion: a slow ACK, or a
    /// ping.
    private long allowanceNanos;

    /// How far the deadline was postponed because of [MemberEntry#allowanceNanos].
    long postponedNanos;

    /// The first accuser, then the nodes that confirmed the suspicion. An array takes less memory
    /// than a list, which matters when a partition makes thousands of nodes suspect.
    private final @Nullable NodeId[] accusers =
            new @Nullable NodeId[1 + GossipLayout.CONFIRMATIONS];

    private int count;

    /// @param deadlineNanos when the node counts as dead
    Suspicion(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
    }

    long allowanceNanos() {
        return allowanceNanos;
    }

    /// Extends this suspicion by `nanos`, unless it has been extended by more already.
    void allow(long nanos) {
        allowanceNanos = Math.max(allowanceNanos, nanos);
    }

    /// @return whether `by` is a new accuser; false once there are enough confirmations
    boolean accuse(NodeId by) {
        if (!wouldConfirm(by)) {
            return false;
        }
        accusers[count++] = by;
        return true;
    }

    /// Whether a suspicion by `by` would count as a new confirmation.
    boolean wouldConfirm(NodeId by) {
        for (int i = 0; i < count; i++) {
            if (by.equals(accusers[i])) {
                return false;
            }
        }
        return count < accusers.length;
    }

    /// How many nodes confirmed the first suspicion.
    int confirmations() {
        return Math.max(0, count - 1);
    }

    /// The accuser to name when the suspicion is passed on: the latest.
    NodeId accuser(NodeId otherwise) {
        NodeId last = count == 0 ? null : accusers[count - 1];
        return last == null ? otherwise : last;
    }

    /// @param nodes how many nodes the cluster has, this one included
    /// @param confirmations how many nodes other than the first suspect it too
    static long timeoutNanos(int nodes, int confirmations) {
        double scale = Math.log10(Math.max(10, nodes)) - 1;
        double min = GossipLayout.SUSPICION_MIN + GossipLayout.SUSPICION_STEP * scale;
        double max = min * GossipLayout.UNCONFIRMED_FACTOR;
        // Any node can confirm, except the suspect and the first accuser.
        int wanted = Math.min(GossipLayout.CONFIRMATIONS, nodes - 2);
        if (wanted < 1) {
            return (long) max; // no other node could confirm
        }
        double done = Math.log(1.0 + confirmations) / Math.log(1.0 + wanted);
        return (long) Math.max(min, max - (max - min) * done);
    }
}
