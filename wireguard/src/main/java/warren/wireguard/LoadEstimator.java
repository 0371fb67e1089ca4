// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import warren.net.limit.TokenBucket;

/// Decides whether the tunnel is *under load* (whitepaper section 5.3), by the rate of handshake
/// messages. There is no handshake queue whose length could be used, and every message costs the
/// same CPU time. Load lasts until the rate has not been exceeded for a second, so that the state
/// does not flap. Confined to the tunnel's owner.
public final class LoadEstimator {
    private static final long HOLD_NANOS = 1_000_000_000L;

    private final long costNanos;
    private final TokenBucket bucket;
    private long loadedUntil;
    private boolean loaded;

    /// @param perSecond the rate of handshake messages that can be sustained without counting as
    ///     load
    /// @param burst how many may come at once
    public LoadEstimator(int perSecond, int burst) {
        this.costNanos = 1_000_000_000L / perSecond;
        this.bucket = TokenBucket.ofNanos((burst - 1) * costNanos);
    }

    /// Counts a handshake message.
    ///
    /// @return whether the tunnel is under load, this message included
    public boolean onHandshake(long nowNanos) {
        if (!bucket.take(costNanos, nowNanos)) {
            loaded = true;
            loadedUntil = nowNanos + HOLD_NANOS;
        }
        return underLoad(nowNanos);
    }

    public boolean underLoad(long nowNanos) {
        if (loaded && loadedUntil - nowNanos <= 0) {
            loaded = false;
        }
        return loaded;
    }
}
