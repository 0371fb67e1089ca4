// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.util.concurrent.TimeUnit;
import warren.net.limit.TokenBucket;

/// The relay's total bandwidth limit, and half of that for each pair of members, counting both
/// directions. Confined to the loop.
final class Limits {
    /// About the depth of a router's queue.
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long BYTES_PER_MBIT = 1_000_000 / 8;

    /// Pairs are hashed to buckets to bound memory, so two may share one.
    private static final int PAIRS = 4096;

    private final TokenBucket[] pairs = new TokenBucket[PAIRS];
    private final TokenBucket all = TokenBucket.ofNanos(BURST_NANOS);
    final long seed;

    final int mbit;

    /// @param seed makes it unpredictable which pairs share a limit
    Limits(int mbit, long seed) {
        this.mbit = mbit;
        for (int i = 0; i < PAIRS; i++) {
            pairs[i] = TokenBucket.ofNanos(BURST_NANOS);
        }
        this.seed = seed;
    }

    boolean allow(Member one, Member other, int bytes, long nowNanos) {
        long hash = ((one.id + other.id) ^ seed) * 0x9e3779b97f4a7c15L;
        TokenBucket pair = pairs[(int) (hash >>> 32) & (PAIRS - 1)];
        long bytesPerSecond = mbit * BYTES_PER_MBIT;
        return pair.take(transmitNanos(bytes, bytesPerSecond / 2), nowNanos)
                && all.take(transmitNanos(bytes, bytesPerSecond), nowNanos);
    }

    private static long transmitNanos(int bytes, long bytesPerSecond) {
        return TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    }
}
