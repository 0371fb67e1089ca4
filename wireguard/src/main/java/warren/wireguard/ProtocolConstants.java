// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.util.concurrent.TimeUnit;

/// The numbers of the protocol and of this implementation. Times are nanoseconds.
final class ProtocolConstants {
    // Specification: whitepaper section 6.1 and the constants table there. Append only.

    static final long REKEY_AFTER_MESSAGES = 1L << 60;
    static final long REJECT_AFTER_MESSAGES = -1L - (1L << 13); // 2^64 - 2^13 - 1, unsigned
    static final long REKEY_AFTER_TIME = TimeUnit.SECONDS.toNanos(120);
    static final long REJECT_AFTER_TIME = TimeUnit.SECONDS.toNanos(180);
    static final long REKEY_ATTEMPT_TIME = TimeUnit.SECONDS.toNanos(90);
    static final long REKEY_TIMEOUT = TimeUnit.SECONDS.toNanos(5);
    static final long KEEPALIVE_TIMEOUT = TimeUnit.SECONDS.toNanos(10);

    /// If data went out and nothing came back for this long, the session may be dead (section 6.5).
    static final long NEW_HANDSHAKE_TIMEOUT = KEEPALIVE_TIMEOUT + REKEY_TIMEOUT;

    /// An initiator renews a session of this age when it *receives*, since it may have nothing to
    /// send (section 6.2).
    static final long REKEY_AFTER_TIME_RECEIVING =
            REJECT_AFTER_TIME - KEEPALIVE_TIMEOUT - REKEY_TIMEOUT;

    /// Handshake and session keys are wiped if no new session began for this long (section 6.3).
    static final long ZERO_KEYS_AFTER = 3 * REJECT_AFTER_TIME;

    /// The lifetime of a cookie secret and of a cookie (sections 5.4.4 and 5.4.7).
    static final long COOKIE_LIFETIME = TimeUnit.SECONDS.toNanos(120);

    // Our choices.

    /// Added to a handshake's retry, so that two peers that started together stop colliding: up to
    /// a third of a second, like Linux.
    static final long REKEY_TIMEOUT_JITTER_MAX = TimeUnit.MILLISECONDS.toNanos(333);

    /// A cookie is not used in its last seconds, since it may expire in transit.
    static final long COOKIE_LATENCY = TimeUnit.SECONDS.toNanos(5);

    /// Limits the key agreements that one peer can cause to fifty a second, like Linux.
    static final long INITIATION_INTERVAL_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /// How many packets may wait for a handshake, for each peer, like Linux. Enough for the opening
    /// burst of many connections, and few enough to bound memory.
    static final int STAGED_PACKETS_MAX = 128;

    /// What [WireguardInterface#onTimer] returns if no timer is set: far enough ahead to be
    /// harmless.
    static final long IDLE_CHECK = TimeUnit.HOURS.toNanos(1);

    private ProtocolConstants() {}
}
