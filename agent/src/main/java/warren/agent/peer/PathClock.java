// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import warren.agent.host.Deadlines;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;
import warren.net.limit.TokenBucket;

/// The clock of path discovery, which runs slower while this node is overloaded. Confined to the
/// `paths` loop.
///
/// Path discovery takes a few seconds of silence for a fault, and reacts with probes, checks and
/// relays. If the host or its uplink is merely overloaded, that reaction adds to the load, and can
/// sustain the overload after its cause has gone. Late probe replies from several peers show that
/// case, since a fault loses probes instead of delaying them. A slower clock then lengthens all
/// timeouts and lowers all rates by the same factor.
final class PathClock {
    private static final Logger LOG = System.getLogger(PathClock.class.getName());

    /// The slowdown is the median round trip divided by this. A geostationary link stays below 2.
    private static final long ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int MAX_SLOWDOWN = 8;

    /// Fewer slow peers say nothing about this node.
    private static final int MIN_PEERS = 3;

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long WAKE_UP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Sample(long roundTripNanos, long atNanos) {}

    private final LongSupplier host;

    /// When the recent probes were sent, by counter.
    private final Map<Long, Long> sentNanos = BoundedMap.byAge(1024);

    /// The latest reply of each of the peers that answered last.
    private final Map<NodeId, Sample> samples = BoundedMap.byAge(8);

    private final TokenBucket logLines = new TokenBucket(1, LOG_PAUSE_NANOS);
    private int slowdown = 1;

    // The readings of the host's clock and of this clock when the slowdown last changed.
    private long hostBaseNanos;
    private long baseNanos;

    PathClock(LongSupplier host) {
        this.host = host;
        this.hostBaseNanos = host.getAsLong();
        this.baseNanos = hostBaseNanos;
    }

    long nowNanos() {
        return readingAt(host.getAsLong());
    }

    private long readingAt(long hostNanos) {
        return baseNanos + (hostNanos - hostBaseNanos) / slowdown;
    }

    /// When the host's clock reaches a reading of this clock, unless the slowdown changes.
    long toHostNanos(long nanos) {
        return hostBaseNanos + (nanos - baseNanos) * slowdown;
    }

    /// Like [#toHostNanos], but at most a second away while this clock is slow, so that the owner
    /// can follow [#lagNanos] and call [#adjust].
    long wakeUpNanos(long nanos) {
        long dueNanos = toHostNanos(nanos);
        return slowdown == 1
                ? dueNanos
                : Deadlines.earlier(dueNanos, host.getAsLong() + WAKE_UP_NANOS);
    }

    /// How far this clock has fallen behind the host's.
    long lagNanos() {
        long hostNanos = host.getAsLong();
        return hostNanos - readingAt(hostNanos);
    }

    void probeSent(long counter) {
        sentNanos.put(counter, host.getAsLong());
    }

    /// Notes a reply that has arrived outside the tunnel, where no handshake can delay it.
    void probeAnswered(NodeId peer, long counter) {
        Long sent = sentNanos.remove(counter);
        if (sent != null) {
            long hostNanos = host.getAsLong();
            samples.remove(peer);
            samples.put(peer, new Sample(hostNanos - sent, hostNanos));
        }
    }

    /// Adapts the slowdown to the recent replies.
    void adjust() {
        long hostNanos = host.getAsLong();
        samples.values().removeIf(it -> hostNanos - it.atNanos > SAMPLE_NANOS);
        int next = Math.clamp(typicalRoundTripNanos() / ROUND_TRIP_NANOS, 1, MAX_SLOWDOWN);
        if (next == slowdown) {
            return;
        }
        if (slowdown == 1 && logLines.take(hostNanos)) {
            LOG.log(
                    Level.INFO,
                    "this host or its uplink is overloaded, slowing down path discovery");
        }
        baseNanos = readingAt(hostNanos);
        hostBaseNanos = hostNanos;
        slowdown = next;
    }

    /// The median, or the third longest round trip if that is shorter; 0 with fewer samples.
    private long typicalRoundTripNanos() {
        int count = samples.size();
        if (count < MIN_PEERS) {
            return 0;
        }
        long[] sorted =
                samples.values().stream().mapToLong(Sample::roundTripNanos).sorted().toArray();
        return sorted[Math.min(count - MIN_PEERS, count / 2)];
    }
}
