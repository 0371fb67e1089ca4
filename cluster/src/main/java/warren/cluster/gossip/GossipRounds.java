// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.MemberState;
import warren.cluster.node.WireWriter;

/// Sends rumours to a few ring peers as long as rumours are queued. Works in rounds, so that
/// simultaneous changes share a datagram. Confined to the gossip loop.
final class GossipRounds {
    private final Roster roster;
    private final GossipContext context;
    private boolean scheduled;
    private long lastNanos;

    GossipRounds(GossipContext context, long nowNanos) {
        this.context = context;
        this.roster = context.roster();
        this.lastNanos = nowNanos - GossipLayout.GOSSIP_INTERVAL;
    }

    /// Schedules the next round; call it when there are rumours.
    void schedule() {
        if (!scheduled) {
            scheduled = true;
            long earliest = lastNanos + GossipLayout.GOSSIP_INTERVAL;
            long soon = context.timers().now() + GossipLayout.GOSSIP_DELAY;
            context.timers().at(earliest - soon > 0 ? earliest : soon, (at, _) -> round(at));
        }
    }

    private void round(long nowNanos) {
        scheduled = false;
        lastNanos = nowNanos;
        Rumours rumours = context.rumours();
        int peers = rumours.size() > GossipLayout.STORM ? GossipLayout.STORM_FANOUT : 0;
        peers = Math.max(GossipLayout.GOSSIP_FANOUT, peers);
        List<MemberEntry> targets = new ArrayList<>(candidates());
        targets.removeIf(entry -> entry.isNew || entry.hasGoneSilent());
        for (MemberEntry peer : Roster.sample(peers, targets, null, context.random())) {
            if (!rumours.isEmpty()) {
                WireWriter body = new WireWriter(Gossip.MAX_DATAGRAM);
                context.sender().sendWithUpdates(peer, GossipLayout.GOSSIP, 0, body);
            }
        }
        if (!rumours.isEmpty() && !roster.ring().isEmpty()) {
            schedule();
        }
    }

    /// The ring, unless it has too few live peers although there are more. For example, after a
    /// restart among hundreds of vanished members, those members fill the ring until they time out.
    private List<MemberEntry> candidates() {
        int aliveInRing = 0;
        for (MemberEntry entry : roster.ring()) {
            aliveInRing += entry.state == MemberState.ALIVE ? 1 : 0;
        }
        return aliveInRing >= Math.min(GossipLayout.GOSSIP_FANOUT, roster.count(MemberState.ALIVE))
                ? roster.ring()
                : roster.presentPeers().stream()
                        .filter(it -> it.state == MemberState.ALIVE)
                        .toList();
    }
}
