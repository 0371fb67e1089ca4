// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;

/// Opens the paths to new peers of the ring, and compares records with them. Confined to the gossip
/// loop.
///
/// The node with the smaller id starts: two WireGuard initiations that cross cancel each other, and
/// are repeated only after five seconds. The other node follows later, in case it had not yet
/// installed the first node as a WireGuard peer when the first attempt arrived.
final class InitialSync {
    private final MemberEntry self;
    private final Roster roster;
    private final Timers timers;
    private final FailureDetector detector;
    private final AntiEntropy antiEntropy;
    private boolean scheduled;

    InitialSync(GossipContext context, FailureDetector detector, AntiEntropy antiEntropy) {
        this.self = context.self();
        this.roster = context.roster();
        this.timers = context.timers();
        this.detector = detector;
        this.antiEntropy = antiEntropy;
    }

    /// Pings and syncs with `entry` soon, in one batch with the other new nodes.
    void schedule(MemberEntry entry) {
        entry.isNew = true;
        if (!scheduled) {
            scheduled = true;
            timers.at(timers.now() + GossipLayout.INITIAL_SYNC_DELAY, (at, _) -> syncNew(at));
        }
    }

    private void syncNew(long nowNanos) {
        scheduled = false;
        List<MemberEntry> later = new ArrayList<>();
        for (MemberEntry entry : roster.ring()) {
            if (entry.isNew && self.id.compareTo(entry.id) < 0) {
                sync(entry, nowNanos);
            } else if (entry.isNew) {
                later.add(entry);
            }
        }
        roster.all().forEach(entry -> entry.isNew = false);
        if (!later.isEmpty()) {
            timers.at(
                    nowNanos + GossipLayout.SECOND_SYNC_DELAY,
                    (at, _) -> later.forEach(entry -> sync(entry, at)));
        }
    }

    private void sync(MemberEntry entry, long nowNanos) {
        if (entry.isPresent()) {
            detector.ping(entry);
            antiEntropy.syncWith(entry, nowNanos);
        }
    }
}
