// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import warren.net.limit.TokenBucket;

/// Decides whether the device is *under load* (whitepaper section 5.3), by the rate of handshake
/// messages. There is no queue here whose length could tell, and each message costs the same share
/// of a processor whoever sent it. Load lasts until the rate has not been exceeded for a second, so
/// that it does not flicker. Confined to the device's owner.
public final class LoadEstimator {
    private static final long HOLD_NANOS = 1_000_000_000L;

    private final long costNanos;
    private final TokenBucket bucket;
    private long loadedUntil;
    private boolean loaded;

    /// @param perSecond the rate of handshake messages that is no load, however long it lasts
    /// @param burst how many may come at once
    public LoadEstimator(int perSecond, int burst) {
        this.costNanos = 1_000_000_000L / perSecond;
        this.bucket = TokenBucket.ofNanos((burst - 1) * costNanos);
    }

    /// Counts a handshake message.
    ///
    /// @return whether the device is under load, this message included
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
