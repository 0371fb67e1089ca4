// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Map;
import java.util.function.LongSupplier;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;

/// Measures how long this node's probes take, across all peers, for the [PathClock]. It keeps its
/// own send times, because the replies that matter most arrive after their requests have timed out.
final class RoundTrips {
    /// Fewer slow peers say nothing about this node.
    private static final int MIN_PEERS = 3;

    private record Sample(long roundTripNanos, long atNanos) {}

    private final LongSupplier host;

    /// When the recent probes were sent, by counter.
    private final Map<Long, Long> sentNanos = BoundedMap.byAge(1024);

    /// The latest reply of each of the peers that answered last.
    private final Map<NodeId, Sample> samples = BoundedMap.byAge(8);

    /// @param host the host's clock, in nanoseconds
    RoundTrips(LongSupplier host) {
        this.host = host;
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

    /// The median of the recent round trips, or the third longest if that is shorter; 0 with fewer
    /// than three.
    long typicalNanos() {
        long hostNanos = host.getAsLong();
        samples.values().removeIf(it -> hostNanos - it.atNanos > Timings.ROUND_TRIP_MEMORY);
        int count = samples.size();
        if (count < MIN_PEERS) {
            return 0;
        }
        long[] sorted =
                samples.values().stream().mapToLong(Sample::roundTripNanos).sorted().toArray();
        return sorted[Math.min(count - MIN_PEERS, count / 2)];
    }
}
