// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Instant;
import java.time.InstantSource;

/// Timestamps for handshake initiations. Each is greater than the one before, whatever the wall
/// clock does, and also across restarts.
///
/// As long as it runs, a peer remembers the greatest timestamp it accepted and refuses any that is
/// not greater. So timestamps must increase even if the clock is set back or was wrong: if the
/// clock is not past the last timestamp, the next one is a nanosecond after that.
///
/// For restarts, a file keeps a *bound*. Before a timestamp passes the bound, a greater bound is
/// stored; after a restart, timestamps start above the stored bound. Bounds are reserved a minute
/// ahead, so the file is written at most about once a minute, however many handshakes run. A node
/// that restarts sends timestamps up to a minute ahead of its clock, which is harmless.
///
/// The clock's low bits are cleared: peers learn the time only to 2^24 ns (17 ms), which other
/// implementations reveal too. Thread-safe: calls are serialised.
public final class IncreasingTimestamps implements TimestampSource {
    /// Keeps the bound through restarts.
    @FunctionalInterface
    public interface Reservation {
        /// For tunnels that store nothing: after a restart only the clock orders handshakes.
        Reservation NONE = _ -> true;

        /// Stores `bound` durably before it returns. Called once for each minute of timestamps,
        /// while a handshake waits.
        ///
        /// @return false if it could not be stored. The handshake proceeds, since a tunnel that
        ///     works until the next restart is better than none; the next handshake tries again
        boolean reserve(Tai64n bound);
    }

    static final int RESERVED_SECONDS = 60;

    private static final int VISIBLE_NANOS = -(1 << 24);

    private final Object lock = new Object();
    private final InstantSource clock;
    private final Reservation reservation;

    @GuardedBy("lock")
    private Tai64n last;

    @GuardedBy("lock")
    private Tai64n bound;

    /// @param clock the wall clock
    /// @param bound the last bound that an earlier tunnel with the same private key reserved;
    ///     [Tai64n#ZERO] if there was none
    public IncreasingTimestamps(InstantSource clock, Tai64n bound, Reservation reservation) {
        this.clock = clock;
        this.reservation = reservation;
        this.last = bound;
        this.bound = bound;
    }

    @Override
    public byte[] next() {
        synchronized (lock) {
            Instant now = clock.instant();
            Tai64n visible = Tai64n.ofUnix(now.getEpochSecond(), now.getNano() & VISIBLE_NANOS);
            last = visible.isAfter(last) ? visible : last.next();
            if (last.isAfter(bound)) {
                Tai64n ahead = last.plusSeconds(RESERVED_SECONDS);
                if (reservation.reserve(ahead)) {
                    bound = ahead;
                }
            }
            return last.toBytes();
        }
    }
}
