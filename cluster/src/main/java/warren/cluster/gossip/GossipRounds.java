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
        if (lacksLiveRingPeers()) {
            send(peers, roster.presentPeers().stream().filter(GossipRounds::isAlive).toList());
        }
        send(peers, roster.ring());
        if (!rumours.isEmpty() && !roster.ring().isEmpty()) {
            schedule();
        }
    }

    private void send(int count, List<MemberEntry> candidates) {
        List<MemberEntry> targets = new ArrayList<>(candidates);
        targets.removeIf(entry -> entry.isNew || entry.hasGoneSilent());
        for (MemberEntry peer : Roster.sample(count, targets, null, context.random())) {
            if (!context.rumours().isEmpty()) {
                WireWriter body = new WireWriter(Gossip.MAX_DATAGRAM);
                context.sender().sendWithUpdates(peer, GossipLayout.GOSSIP, 0, body);
            }
        }
    }

    /// Whether the ring of a large cluster might lose a rumour. For example, after a restart among
    /// hundreds of vanished members, those members fill the ring until they time out.
    private boolean lacksLiveRingPeers() {
        return roster.presentPeers().size() > GossipLayout.RING_PEERS
                && roster.ring().stream().filter(GossipRounds::isAlive).count()
                        < GossipLayout.GOSSIP_FANOUT;
    }

    private static boolean isAlive(MemberEntry entry) {
        return entry.state == MemberState.ALIVE;
    }
}
