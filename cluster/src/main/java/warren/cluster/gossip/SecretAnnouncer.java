// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.WireWriter;

/// Tells the members that lack this node's newest secret about it, until all have it. Confined to
/// the gossip loop.
final class SecretAnnouncer {
    private static final long INTERVAL = GossipLayout.SECOND;

    /// How many random members that lack the newest secret are notified in each round, in addition
    /// to the ring peers.
    private static final int EXTRA_TARGETS = 3;

    private final GossipContext context;
    private final Secrets secrets;
    private boolean announcing;

    SecretAnnouncer(GossipContext context, Secrets secrets) {
        this.context = context;
        this.secrets = secrets;
    }

    /// Call it once a record that lists the newest secret is published.
    void start(long nowNanos) {
        if (!announcing
                && secrets.isNewest(Secrets.announcedTag(context.self()))
                && !behind().isEmpty()) {
            announcing = true;
            context.timers().at(nowNanos, (now, _) -> announce(now));
        }
    }

    /// The members that lack the newest secret, as far as this node knows. The record counts too:
    /// the last datagram from a member outside the ring may be hours old.
    private List<MemberEntry> behind() {
        return context.roster().all().stream()
                .filter(it -> it.isPresent() && !secrets.isNewest(it.newest()))
                .filter(it -> !secrets.isNewest(Secrets.announcedTag(it)))
                .filter(it -> !secrets.isApart(it.newest()))
                .toList();
    }

    /// Sends empty datagrams: each one names our newest secret in its header.
    private void announce(long nowNanos) {
        announcing = false;
        List<MemberEntry> behind = behind();
        List<MemberEntry> targets = new ArrayList<>(context.neighbours());
        targets.retainAll(behind);
        targets.addAll(Roster.sample(EXTRA_TARGETS, behind, null, context.random()));
        for (MemberEntry entry : targets) {
            context.sender().send(entry, GossipLayout.GOSSIP, 0, new WireWriter());
        }
        if (!behind.isEmpty() && context.self().state.isListed()) {
            announcing = true;
            context.timers().at(nowNanos + INTERVAL, (now, _) -> announce(now));
        }
    }
}
