// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;

/// Keeps a node in touch with the admins, because its ring may consist of workers, which cannot
/// pass on new members, networks or secrets. Sends nothing in a cluster without workers. Confined
/// to the gossip loop.
record AdminSync(
        GossipContext context,
        FailureDetector detector,
        AntiEntropy antiEntropy,
        NetworkExchange networks) {
    /// In a large cluster, workers sync less often, so that an admin answers about twenty a second.
    private static final long INTERVAL_PER_WORKER = 50 * GossipLayout.MILLISECOND;

    void start(long nowNanos) {
        long offset = Math.floorMod(context.self().id.low(), GossipLayout.SYNC_INTERVAL);
        context.timers().at(nowNanos + offset, (now, _) -> tick(now));
    }

    /// Sends a new member's record straight to the other admins, which believe no worker.
    void introduce(MemberEntry member) {
        if (context.self().record.isWorker()) {
            return;
        }
        for (MemberEntry admin : context.roster().adminRing()) {
            if (admin != member) {
                context.sender()
                        .push(
                                admin,
                                GossipLayout.GOSSIP,
                                List.of(GossipUpdate.node(member)),
                                context.timers().now());
            }
        }
    }

    private void tick(long nowNanos) {
        Roster roster = context.roster();
        boolean isWorker = context.self().record.isWorker();
        long scaled = INTERVAL_PER_WORKER * roster.present() / Math.max(1, roster.adminCount());
        long interval = Math.max(GossipLayout.SYNC_INTERVAL, isWorker ? scaled : 0);
        context.timers().at(nowNanos + interval, (now, _) -> tick(now));
        if (context.self().state.isListed() && (isWorker || roster.hasWorkers())) {
            MemberEntry admin = roster.anyAdmin(context.random());
            if (admin != null) {
                detector.test(admin, nowNanos); // the answer's header names its newest secret
                antiEntropy.syncWith(admin, nowNanos);
                networks.compareWith(admin, nowNanos);
            }
        }
    }
}
