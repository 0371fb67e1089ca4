// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Rotation;
import warren.cluster.secret.WorkerChoice;

/// Decides when a worker takes an admin's chain of secrets. Confined to the gossip loop.
final class SecretFollower {
    /// An admin that has been silent for this long no longer keeps a worker on its chain.
    private static final long USED_FOR = 20 * GossipLayout.SECOND;

    private final Roster roster;
    private final FailureDetector detector;

    /// When each admin that uses our newest secret was last heard. Member states would not do,
    /// because another worker can report a dead admin as alive.
    private final Map<NodeId, Long> users = new HashMap<>();

    SecretFollower(Roster roster, FailureDetector detector) {
        this.roster = roster;
        this.detector = detector;
    }

    /// Notes a datagram from an admin.
    void heard(MemberEntry admin, boolean usesOurSecret, long nowNanos) {
        if (usesOurSecret) {
            users.put(admin.id, nowNanos);
        } else {
            users.remove(admin.id);
        }
    }

    /// Notes that this node has adopted an admin's chain.
    void adopted(NodeId admin, long nowNanos) {
        users.clear();
        users.put(admin, nowNanos);
    }

    /// Whether a node is an admin that may answer this worker's join exchange.
    boolean isKnownAdmin(IdentityKey key) {
        MemberEntry known = roster.get(key.id());
        return known != null && WorkerPolicy.isAdmin(key, known.record);
    }

    /// Whether it is useless to ask an admin for a secret that this node has declined before.
    boolean keepsDeclining(
            Secrets.Declined declined, MemberEntry admin, Epochs ours, long nowNanos) {
        if (declined.rival()) {
            return isChainInUse(nowNanos);
        }
        // A worker believes more of the admin that has generated its own secret.
        Rotation last = ours.newest().rotation();
        return last == null
                || !last.author().id().equals(admin.id)
                || declined.holder().id().equals(admin.id);
    }

    /// Whether an admin still uses our newest secret. Pings those admins before they count as
    /// silent, because they may be outside the ring.
    private boolean isChainInUse(long nowNanos) {
        users.values().removeIf(heard -> nowNanos - heard >= USED_FOR);
        users.forEach(
                (id, heard) -> {
                    MemberEntry admin = roster.get(id);
                    if (admin != null
                            && nowNanos - heard >= GossipLayout.SECOND
                            && admin.link().mayNotify(nowNanos)) {
                        detector.ping(admin);
                    }
                });
        return !users.isEmpty();
    }

    /// Returns [WorkerChoice#RIVAL] only while this node has to wait.
    WorkerChoice choose(Epochs ours, Epochs theirs, NodeRecord responder, long nowNanos) {
        Set<IdentityKey> admins =
                roster.admins().stream()
                        .map(it -> it.record.identity())
                        .collect(Collectors.toSet());
        users.remove(responder.id());
        WorkerChoice choice = WorkerChoice.of(ours, theirs, admins, responder.identity());
        return choice == WorkerChoice.RIVAL && !isChainInUse(nowNanos)
                ? WorkerChoice.ADOPT
                : choice;
    }
}
