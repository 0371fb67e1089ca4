// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// Detects identities that two machines use, for example after a disk was copied. Each start of an
/// agent creates a new instance id, so a restart brings an id that was never seen. If records with
/// an old id follow records with a newer one, both machines are running. Confined to the gossip
/// loop; bounded by the number of nodes.
final class CloneDetector {
    /// How long a clone is reported after it was last seen. While both machines run, each publishes
    /// a newer record than the other within seconds.
    private static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// How many newer records of this node, signed by another agent, prove a clone.
    private static final int CLONE_AFTER = 3;

    /// Two such records suffice if this much time lies between them. The members agree on the
    /// records of this node's previous run within seconds, while a clone answers later, after it
    /// has heard our newer record. A third record would take a minute: a peer that lost its
    /// WireGuard session to the other machine starts a new handshake only after 15 s.
    private static final long CLONE_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Instances(long last, long before) {}

    private final Map<NodeId, Instances> instances = new HashMap<>();
    private final Map<NodeId, Long> found = new HashMap<>();

    // About this node's own records.
    private int foreignInstances;
    private long firstForeignNanos;
    private long highestForeignSequence;

    /// Handles a newer record of `node`, signed by this instance.
    void recordReceived(NodeId node, long instance, long nowNanos) {
        Instances known = instances.get(node);
        if (known == null) {
            instances.put(node, new Instances(instance, instance));
        } else if (known.last != instance) {
            if (known.before == instance) {
                found.put(node, nowNanos);
            }
            instances.put(node, new Instances(instance, known.last));
        }
    }

    /// Handles the report that the cluster holds a newer record of this node. A single one means
    /// that this agent started from old state, however many members report it. Several newer
    /// records, one after the other, mean that a second node uses this identity.
    ///
    /// @param own the newest record that this agent signed
    /// @return whether another agent signed that record, and it was not reported before
    boolean ownRecordSuperseded(NodeRecord own, long sequence, long instance, long nowNanos) {
        boolean foreign = instance != own.content().instance();
        boolean newer = sequence > highestForeignSequence;
        highestForeignSequence = Math.max(highestForeignSequence, sequence);
        if (!foreign || !newer) {
            return false;
        }
        firstForeignNanos = foreignInstances == 0 ? nowNanos : firstForeignNanos;
        foreignInstances++;
        boolean apart = nowNanos - firstForeignNanos >= CLONE_GAP_NANOS;
        if (foreignInstances >= CLONE_AFTER || (foreignInstances > 1 && apart)) {
            found.put(own.id(), nowNanos);
        }
        return true;
    }

    void forget(NodeId node) {
        instances.remove(node);
        found.remove(node);
    }

    Set<NodeId> present(long nowNanos) {
        found.values().removeIf(seen -> nowNanos - seen > RETENTION_NANOS);
        return new HashSet<>(found.keySet());
    }
}
