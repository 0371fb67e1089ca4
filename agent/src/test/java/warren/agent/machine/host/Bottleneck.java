// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A queue that serves a fixed number of packets per second and drops those that would wait too
/// long, like a congested link or a machine that is short of CPU time.
public final class Bottleneck {
    private final MemoryNetwork network;
    private final long serviceNanos;
    private final long bufferNanos;
    private long freeNanos;
    private long packets;

    /// @param buffer the longest time that a packet waits
    public Bottleneck(MemoryNetwork network, int packetsPerSecond, Duration buffer) {
        this.network = network;
        this.serviceNanos = TimeUnit.SECONDS.toNanos(1) / packetsPerSecond;
        this.bufferNanos = buffer.toNanos();
    }

    /// Queues a packet of the agents, unless the buffer is full.
    void send(Runnable arrival) {
        packets++;
        if (enqueue()) {
            network.time().at(freeNanos, arrival);
        }
    }

    private boolean enqueue() {
        long nowNanos = network.time().now();
        boolean fits = freeNanos - nowNanos <= bufferNanos;
        if (fits) {
            freeNanos = Math.max(freeNanos, nowNanos) + serviceNanos;
        }
        return fits;
    }

    /// Adds other traffic from now on, at random moments and at twice the capacity.
    public void flood(Duration length) {
        for (long i = 0; i < 2 * length.toNanos() / serviceNanos; i++) {
            Duration delay = Duration.ofNanos(network.random().nextLong(length.toNanos()));
            network.after(delay, this::enqueue);
        }
    }

    /// How many packets the agents have sent since the last call.
    public long takePacketCount() {
        long count = packets;
        packets = 0;
        return count;
    }
}
