// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PeerState;

/// What the tunnel has exchanged with one peer, as of the last observation. Immutable.
///
/// @param state with its keys wiped; null if the tunnel does not have the peer
/// @param lastReceived when its received bytes were last seen to change
/// @param unansweredSince when the oldest unanswered packet was sent; null if there is none
/// @param initiatingSince since when its handshakes arrive without completing, because the
///     responses do not reach it; null if they do not
/// @param lastHandshake survives a key change, unlike the one in `state`
/// @param handshakeEndpoint the peer's endpoint when `lastHandshake` was first seen
/// @param hadSession whether a session was fresh, even one that the tunnel has lost since
/// @param lastSource the peer's endpoint when packets were last seen to arrive. Unlike the other
///     endpoints, this stays while the node tries other paths to a silent peer
public record Contact(
        @Nullable PeerState state,
        Instant lastReceived,
        @Nullable Instant unansweredSince,
        @Nullable Instant initiatingSince,
        @Nullable Instant lastHandshake,
        @Nullable Endpoint handshakeEndpoint,
        boolean hadSession,
        @Nullable Endpoint lastSource) {
    public static final Contact NONE =
            new Contact(null, Instant.EPOCH, null, null, null, null, false, null);

    /// The persistent keepalive that the tunnel must use through a NAT. Keepalives get no answer,
    /// so they must be told from unanswered traffic.
    public static final int KEEPALIVE_SECONDS = (int) (Timings.NAT_KEEPALIVE / Timings.SECOND);

    public boolean hasReceived() {
        return state != null && state.rxBytes() > 0;
    }

    /// Whether anything has arrived since an earlier observation. The counter includes handshake
    /// messages, which also arrive if the path works in only one direction, so a session is
    /// required.
    boolean hasReceivedSince(Contact earlier, Instant now) {
        return state != null
                && earlier.state != null
                && hasReceived()
                && state.rxBytes() != earlier.state.rxBytes()
                && hasSession(now);
    }

    public boolean hasSession(Instant now) {
        return PeerState.isFresh(lastHandshake, now);
    }

    /// Since when the peer has not answered; null if it answers, or still has time to.
    public @Nullable Instant silentSince(Instant now) {
        Duration timeout =
                Duration.ofNanos(
                        hasSession(now) ? Timings.SESSION_SILENCE : Timings.HANDSHAKE_SILENCE);
        if (unansweredSince != null && !unansweredSince.plus(timeout).isAfter(now)) {
            return unansweredSince;
        }
        return initiatingSince != null
                        && !initiatingSince.plusNanos(Timings.SESSION_SILENCE).isAfter(now)
                ? initiatingSince
                : null;
    }

    public boolean isSilent(Instant now) {
        return silentSince(now) != null;
    }

    public boolean isConnected(Instant now) {
        return hasSession(now) && !isSilent(now);
    }

    /// Whether the current session began at this endpoint, which proves both directions. Roaming
    /// proves only that packets arrive from there.
    public boolean isConnectedAt(Endpoint endpoint, Instant now) {
        return isConnected(now) && endpoint.equals(handshakeEndpoint);
    }
}
