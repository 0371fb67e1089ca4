// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.concurrent.TimeUnit;

/// What the tunnel sends to one peer, and whether something comes back. Pure: time is a parameter.
final class TrafficMonitor {
    /// How long a peer that was sent something may send nothing.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// More than some keepalives, which nobody answers.
    private static final long UNANSWERED_BYTES = 200;

    /// How long a peer counts as busy after it was sent something.
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long received;
    private long sent;
    private long sentWhenHeard;
    private long heardNanos;
    private long busyUntilNanos;

    TrafficMonitor(long nowNanos) {
        this.heardNanos = nowNanos;
        this.busyUntilNanos = nowNanos;
    }

    /// Updates what the device has counted. If it counts less than before, it is another device.
    ///
    /// @return whether the peer has sent something since
    boolean observe(long receivedBytes, long sentBytes, long nowNanos) {
        boolean increased = receivedBytes > received;
        busyUntilNanos = sentBytes == sent ? busyUntilNanos : nowNanos + BUSY_NANOS;
        if (receivedBytes < received || sentBytes < sentWhenHeard) {
            sentWhenHeard = sentBytes;
        }
        received = receivedBytes;
        sent = sentBytes;
        if (increased) {
            heard(nowNanos);
        }
        return increased;
    }

    void heard(long nowNanos) {
        heardNanos = nowNanos;
        sentWhenHeard = sent;
    }

    /// Gives the peer its time again, at another endpoint.
    void begin(long nowNanos) {
        heardNanos = nowNanos;
    }

    boolean isUnanswered(long nowNanos) {
        return sent - sentWhenHeard >= UNANSWERED_BYTES && silentNanos(nowNanos) >= SILENCE_NANOS;
    }

    long silentNanos(long nowNanos) {
        return nowNanos - heardNanos;
    }

    boolean isBusy(long nowNanos) {
        return busyUntilNanos - nowNanos > 0;
    }

    long sentBytes() {
        return sent;
    }
}
