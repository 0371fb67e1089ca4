// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

/// A token bucket: up to a fixed number of uses at once, and one more for each interval that
/// passes. Confined to the gossip loop.
final class TokenBucket {
    private final int capacity;
    private final long intervalNanos;
    private int tokens;
    private long sinceNanos;

    TokenBucket(int capacity, long intervalNanos) {
        this.capacity = capacity;
        this.intervalNanos = intervalNanos;
        this.tokens = capacity;
    }

    /// Uses one; false if none is left.
    boolean take(long nowNanos) {
        if (tokens == capacity) {
            sinceNanos = nowNanos; // a full bucket earns nothing
        }
        long earned = (nowNanos - sinceNanos) / intervalNanos;
        sinceNanos += earned * intervalNanos;
        tokens = (int) Math.min(capacity, tokens + earned);
        if (tokens == 0) {
            return false;
        }
        tokens--;
        return true;
    }
}
