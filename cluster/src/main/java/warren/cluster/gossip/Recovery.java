// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.random.RandomGenerator;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.MemberState;
import warren.cluster.policy.WorkerPolicy;

/// Decides when the owner should try the join exchange on the underlay, because nodes cannot be
/// reached through the tunnel. There are three cases. A node that heard others and now hears no
/// peer requests an exchange at once, since it may have been evicted. A node that has heard no peer
/// since it started requests an exchange after a while. And as long as a node is dead, some node of
/// the whole cluster requests an exchange about every ten seconds, because nodes on either side of
/// a partition still hear some peers. Confined to the gossip loop.
final class Recovery {
    private final MemberTable table;
    private final Roster roster;
    private final Timers timers;
    private final RandomGenerator random;
    private final Outbox outbox;
    private final DeadProbes deadProbes;
    private final boolean isAdmin;
    private boolean hasHeard;
    private long heardNanos;
    private boolean alone;
    private long aloneSinceNanos;

    Recovery(GossipContext context, MemberTable table, DeadProbes deadProbes) {
        this.deadProbes = deadProbes;
        this.isAdmin = !context.self().record.isWorker();
        this.table = table;
        this.roster = context.roster();
        this.timers = context.timers();
        this.random = context.random();
        this.outbox = context.outbox();
    }

    void start(long nowNanos) {
        timers.at(nowNanos, (now, _) -> check(now));
    }

    /// Notes that an authenticated datagram came from another node.
    void heard(long nowNanos) {
        hasHeard = true;
        heardNanos = nowNanos;
    }

    private void check(long nowNanos) {
        if (table.isLeaving()) {
            return;
        }
        int alive = roster.count(MemberState.ALIVE);
        boolean silent = hasHeard && nowNanos - heardNanos >= GossipLayout.SILENCE;
        boolean wasAlone = alone;
        alone = alive == 0 || silent;
        if (alone && !wasAlone) {
            aloneSinceNanos = nowNanos;
        }
        // Only an exchange between admins can merge their secrets, however many workers there are.
        long sharing =
                isAdmin && roster.hasWorkers()
                        ? roster.admins().stream()
                                .filter(it -> it.state == MemberState.ALIVE)
                                .count()
                        : alive;
        long share = alone ? 1 : sharing + 1;
        boolean due =
                silent
                        || (alone
                                && nowNanos - aloneSinceNanos >= GossipLayout.FIRST_RECOVERY_DELAY);
        if (due || (!alone && random.nextLong(share * 10) == 0)) {
            requestRecovery();
        }
        long interval =
                due
                        ? GossipLayout.RECOVERY_INTERVAL / 2
                                + random.nextLong(GossipLayout.RECOVERY_INTERVAL)
                        : GossipLayout.SECOND;
        timers.at(nowNanos + interval, (now, _) -> check(now));
    }

    /// Chooses the target of the join exchange. A node that is alone prefers a peer that it still
    /// lists as alive, then a dead peer, then a suspect. Any other node targets only dead peers.
    /// One request in four names no target, so that the owner tries a seed. Only admins answer.
    private void requestRecovery() {
        MemberEntry lost = alone ? roster.any(MemberState.ALIVE, random) : null;
        if (lost == null) {
            lost = deadProbes.recoveryTarget();
        }
        if (lost == null && alone) {
            lost = roster.any(MemberState.SUSPECT, random);
        }
        if (lost != null && !WorkerPolicy.speaksForSecrets(lost.record)) {
            lost =
                    alone
                            ? roster.anyAdmin(random)
                            : roster.anyAdmin(it -> it == MemberState.DEAD, random);
        }
        if (lost != null && random.nextInt(4) != 0) {
            outbox.on(new GossipEvent.RecoveryDue(lost.record));
        } else if (lost != null || alone) {
            outbox.on(new GossipEvent.RecoveryDue(null));
        }
    }
}
