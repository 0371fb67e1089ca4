// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static warren.wireguard.ProtocolConstants.KEEPALIVE_TIMEOUT;
import static warren.wireguard.ProtocolConstants.NEW_HANDSHAKE_TIMEOUT;
import static warren.wireguard.ProtocolConstants.REKEY_TIMEOUT;
import static warren.wireguard.ProtocolConstants.ZERO_KEYS_AFTER;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The timers of one peer. Whitepaper section 6.
///
/// | timer                | set by                              | ended by                     |
/// |----------------------|-------------------------------------|------------------------------|
/// | RETRY_HANDSHAKE      | initiation sent: 5 s + jitter       | session begun                |
/// | KEEPALIVE            | payload received: 10 s              | anything sent                |
/// | NEW_HANDSHAKE        | payload sent: 15 s + jitter         | anything received            |
/// | ZERO_KEYS            | session begun: 540 s                | session begun (starts again) |
/// | PERSISTENT_KEEPALIVE | anything sent or received: interval | turned off                   |
///
/// "Anything" is an authenticated message of any type but a cookie reply. KEEPALIVE and
/// NEW_HANDSHAKE run from the first event; the others start again with each.
///
/// The data path only sets and clears deadlines; [WireguardInterface#onTimer] runs the timers.
/// Thread-safe.
final class PeerTimers {
    enum Due {
        RETRY_HANDSHAKE,
        KEEPALIVE,
        NEW_HANDSHAKE,
        ZERO_KEYS,
        PERSISTENT_KEEPALIVE,
    }

    private final Deadline retryHandshake = new Deadline();
    private final Deadline keepalive = new Deadline();
    private final Deadline newHandshake = new Deadline();
    private final Deadline zeroKeys = new Deadline();
    private final Deadline persistentKeepalive = new Deadline();

    /// Payload arrived while a keepalive was already scheduled: a second one follows, in case the
    /// first gets lost.
    private volatile boolean keepaliveAgain;

    private volatile int persistentSeconds;
    private volatile long jitterNanos;

    /// Regenerated for every handshake.
    void jitter(long nanos) {
        jitterNanos = nanos;
    }

    int persistentSeconds() {
        return persistentSeconds;
    }

    void persistentSeconds(int seconds, long nowNanos) {
        persistentSeconds = seconds;
        if (seconds == 0) {
            persistentKeepalive.cancel();
        } else {
            startPersistent(nowNanos);
        }
    }

    void sentInitiation(long nowNanos) {
        retryHandshake.set(nowNanos + REKEY_TIMEOUT + jitterNanos);
        sentHandshake(nowNanos);
    }

    void sentHandshake(long nowNanos) {
        keepalive.cancel();
        startPersistent(nowNanos);
    }

    /// Also called if the run contains keepalives as well as payload.
    void sentPayload(long nowNanos) {
        keepalive.cancel();
        newHandshake.setIfNone(nowNanos + NEW_HANDSHAKE_TIMEOUT + jitterNanos);
        startPersistent(nowNanos);
    }

    void sentKeepalive(long nowNanos) {
        startPersistent(nowNanos);
    }

    /// A keepalive will be sent for another reason.
    void cancelKeepalive() {
        keepalive.cancel();
    }

    /// A handshake message or a keepalive.
    void received(long nowNanos) {
        newHandshake.cancel();
        startPersistent(nowNanos);
    }

    void receivedPayload(long nowNanos) {
        received(nowNanos);
        keepaliveAgain = !keepalive.setIfNone(nowNanos + KEEPALIVE_TIMEOUT);
    }

    /// Keys were derived: the initiator calls it on the response, the responder when it responds.
    void sessionBegun(long nowNanos) {
        zeroKeys.set(nowNanos + ZERO_KEYS_AFTER);
    }

    /// Both sides are known to have the keys.
    void handshakeCompleted() {
        retryHandshake.cancel();
    }

    void handshakeGivenUp(long nowNanos) {
        keepalive.cancel();
        zeroKeys.setIfNone(nowNanos + ZERO_KEYS_AFTER);
    }

    /// Stops all timers, but keeps the persistent keepalive's interval.
    void stop() {
        retryHandshake.cancel();
        keepalive.cancel();
        keepaliveAgain = false;
        newHandshake.cancel();
        zeroKeys.cancel();
        persistentKeepalive.cancel();
    }

    /// A timer that has expired, in the order of the table. Call until it returns null.
    @Nullable Due takeDue(long nowNanos) {
        if (retryHandshake.takeIfReached(nowNanos)) {
            return Due.RETRY_HANDSHAKE;
        }
        if (keepalive.takeIfReached(nowNanos)) {
            if (keepaliveAgain) {
                keepaliveAgain = false;
                keepalive.set(nowNanos + KEEPALIVE_TIMEOUT);
            }
            return Due.KEEPALIVE;
        }
        if (newHandshake.takeIfReached(nowNanos)) {
            return Due.NEW_HANDSHAKE;
        }
        if (zeroKeys.takeIfReached(nowNanos)) {
            return Due.ZERO_KEYS;
        }
        if (persistentKeepalive.takeIfReached(nowNanos)) {
            // restarts here too, since a keepalive that cannot be sent would not restart it
            startPersistent(nowNanos);
            return Due.PERSISTENT_KEEPALIVE;
        }
        return null;
    }

    /// The earliest deadline, or `latest` if that is earlier.
    long next(long latest) {
        long next = retryHandshake.earlier(latest);
        next = keepalive.earlier(next);
        next = newHandshake.earlier(next);
        next = zeroKeys.earlier(next);
        return persistentKeepalive.earlier(next);
    }

    private void startPersistent(long nowNanos) {
        int seconds = persistentSeconds;
        if (seconds != 0) {
            persistentKeepalive.set(nowNanos + TimeUnit.SECONDS.toNanos(seconds));
        }
    }
}
