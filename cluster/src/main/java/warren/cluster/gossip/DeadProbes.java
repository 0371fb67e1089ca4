// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.MemberState;
import warren.net.limit.TokenBucket;

/// Pings dead nodes, so that partitions heal. A ping costs WireGuard handshakes, so the rate is
/// low, and the nodes that are most likely to be running come first. Confined to the gossip loop.
final class DeadProbes {
    /// Nodes that died within this time of each other were probably lost to the same fault.
    private static final long SAME_FAULT = 10 * GossipLayout.SECOND;

    private static final long ANSWER_INTERVAL = 250 * GossipLayout.MILLISECOND;

    /// Permanent nodes after ephemeral ones, and then by the time of death.
    private static final Comparator<MemberEntry> BY_LIKELIHOOD =
            Comparator.comparing((MemberEntry entry) -> !entry.record.isEphemeral())
                    .thenComparing((one, other) -> Long.signum(one.sinceNanos - other.sinceNanos));

    private final Roster roster;
    private final Timers timers;
    private final RandomGenerator random;
    private final MemberTable table;
    private final FailureDetector detector;

    /// Limits the pings of [#probeAnswered]. After a partition, hundreds of nodes may answer, and
    /// anti-entropy with a few of them revives the rest.
    private final TokenBucket answers = new TokenBucket(GossipLayout.RING_PEERS, ANSWER_INTERVAL);

    DeadProbes(GossipContext context, MemberTable table, FailureDetector detector) {
        this.roster = context.roster();
        this.timers = context.timers();
        this.random = context.random();
        this.table = table;
        this.detector = detector;
    }

    void start(long nowNanos) {
        timers.at(
                nowNanos + random.nextLong(GossipLayout.DEAD_PROBE_INTERVAL),
                (now, _) -> probe(now));
    }

    /// Pings a node that has answered outside the tunnel, if gossip has not found it yet.
    void probeAnswered(MemberEntry entry, long nowNanos) {
        boolean firstContact = entry.isUnheard() && roster.count(MemberState.ALIVE) == 0;
        if ((entry.state.hasDied() || firstContact) && answers.take(nowNanos)) {
            detector.notifyState(entry, nowNanos);
        }
    }

    /// The target of a join exchange; null if no node is dead.
    @Nullable MemberEntry recoveryTarget() {
        return random.nextBoolean() ? likeliest() : roster.any(MemberState.DEAD, random);
    }

    /// Pings a likely node and a random one. The more nodes there are, the less often each of them
    /// does so.
    private void probe(long nowNanos) {
        if (table.isLeaving()) {
            return;
        }
        double share = Math.max(1.0, (double) roster.present() / GossipLayout.RING_PEERS);
        long jitter = random.nextLong(GossipLayout.DEAD_PROBE_INTERVAL);
        long interval = (GossipLayout.DEAD_PROBE_INTERVAL + jitter) / 2 + jitter / 2;
        timers.at(nowNanos + (long) (interval * share), (now, _) -> probe(now));
        MemberEntry likely = likeliest();
        if (likely != null) {
            detector.ping(likely);
        }
        MemberEntry other = anyDeadOrExpired();
        if (other != null && other != likely) {
            detector.ping(other);
        }
    }

    /// One of the nodes that died last. Ephemeral nodes count only if no permanent node is dead.
    private @Nullable MemberEntry likeliest() {
        if (roster.count(MemberState.DEAD) == 0) {
            return null;
        }
        List<MemberEntry> dead =
                roster.all().stream().filter(entry -> entry.state == MemberState.DEAD).toList();
        MemberEntry last = dead.stream().max(BY_LIKELIHOOD).orElseThrow();
        List<MemberEntry> group =
                dead.stream()
                        .filter(entry -> entry.record.isEphemeral() == last.record.isEphemeral())
                        .filter(entry -> last.sinceNanos - entry.sinceNanos <= SAME_FAULT)
                        .toList();
        return group.get(random.nextInt(group.size()));
    }

    /// Expired nodes count, because both sides of a long partition may have forgotten each other.
    private @Nullable MemberEntry anyDeadOrExpired() {
        MemberEntry dead = roster.any(MemberState.DEAD, random);
        if (dead != null && random.nextBoolean()) {
            return dead;
        }
        MemberEntry forgotten = roster.any(MemberState.FORGOTTEN, random);
        return forgotten != null && forgotten.record.isEphemeral() ? forgotten : dead;
    }
}
