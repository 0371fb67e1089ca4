// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

/// A token bucket on the caller's clock. It starts full and gains one token per interval, counted
/// from its first use. The clock may start anywhere and wrap; a reading that goes back adds no
/// tokens. Allocates nothing. Not thread-safe.
public final class TokenBucket {
    private final long capacity;
    private final long intervalNanos;
    private long tokens;
    private boolean started;
    private long refilledNanos;

    public TokenBucket(long capacity, long intervalNanos) {
        this.capacity = capacity;
        this.intervalNanos = intervalNanos;
        this.tokens = capacity;
    }

    /// A bucket whose tokens are nanoseconds, so it refills continuously. A request costs the time
    /// that it takes at the permitted rate.
    ///
    /// @param burstNanos how far ahead of that rate the earlier requests may be
    public static TokenBucket ofNanos(long burstNanos) {
        return new TokenBucket(burstNanos + 1, 1);
    }

    /// Takes one token; false if none is left.
    public boolean take(long nowNanos) {
        return take(1, nowNanos);
    }

    /// Takes `cost` tokens; false if none is left. Any positive balance admits the request and may
    /// go negative, so that small requests cannot starve large ones.
    public boolean take(long cost, long nowNanos) {
        refill(nowNanos);
        if (tokens <= 0) {
            return false;
        }
        tokens -= cost;
        return true;
    }

    /// Returns one token, unless the bucket is full.
    public void giveBack() {
        tokens = Math.min(capacity, tokens + 1);
    }

    private void refill(long nowNanos) {
        if (!started) {
            started = true;
            refilledNanos = nowNanos;
        }
        long earned = Math.max(0, nowNanos - refilledNanos) / intervalNanos;
        refilledNanos += earned * intervalNanos;
        tokens += Math.min(earned, capacity - tokens); // cannot overflow, however long the pause
    }
}
