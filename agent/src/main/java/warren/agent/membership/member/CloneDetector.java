// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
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

    /// One such record suffices after this much gossip, because anti-entropy has by then brought
    /// the records of the previous run.
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(20);

    private record Instances(long last, long before) {}

    private final Map<NodeId, Instances> instances = new HashMap<>();
    private final Map<NodeId, Long> found = new HashMap<>();

    // About this node's own records.
    private @Nullable Long firstHeardNanos;
    private boolean settled;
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

    /// Handles the report that the cluster holds a newer record of this node. Soon after the start,
    /// a single record means that this agent started from old state. Later or repeated records
    /// mean that a second machine uses this identity.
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
        countForeignRecord(own, nowNanos);
        return true;
    }

    /// Handles a join exchange in which a member asks for a record above `sequence`. A node that
    /// has lost its sessions to a clone gets no gossip, so this is its only sign of the clone.
    void newerRecordDemanded(NodeRecord own, long sequence, long nowNanos) {
        if (sequence > Math.max(own.sequence(), highestForeignSequence)) {
            highestForeignSequence = sequence;
            countForeignRecord(own, nowNanos);
        }
    }

    /// Notes that gossip has arrived from a member.
    void heard(long nowNanos) {
        if (firstHeardNanos == null) {
            firstHeardNanos = nowNanos;
        }
        settled |= nowNanos - firstHeardNanos >= SETTLED_NANOS;
    }

    private void countForeignRecord(NodeRecord own, long nowNanos) {
        firstForeignNanos = foreignInstances == 0 ? nowNanos : firstForeignNanos;
        foreignInstances++;
        boolean apart = nowNanos - firstForeignNanos >= CLONE_GAP_NANOS;
        if (settled || foreignInstances >= CLONE_AFTER || (foreignInstances > 1 && apart)) {
            found.put(own.id(), nowNanos);
        }
    }

    void forget(NodeId node) {
        instances.remove(node);
        found.remove(node);
    }

    /// How long ago each clone was last seen.
    Map<NodeId, Duration> present(long nowNanos) {
        found.values().removeIf(seen -> nowNanos - seen > RETENTION_NANOS);
        Map<NodeId, Duration> ages = new HashMap<>();
        found.forEach((id, seen) -> ages.put(id, Duration.ofNanos(nowNanos - seen)));
        return ages;
    }
}
