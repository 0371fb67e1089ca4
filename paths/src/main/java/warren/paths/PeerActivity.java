// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Detects that a peer has stopped answering, from the tunnel's counters. A short silence starts
/// probing ([#isUnanswered]); one that outlasts WireGuard's own timers is reported ([Contact]).
final class PeerActivity {
    /// How many bytes may go unanswered. That is more than a few keepalives, which get no answer.
    private static final long UNANSWERED_BYTES = 200;

    /// One keepalive follows received data. Through a NAT, another is sent every 25 s.
    private static final int KEEPALIVE_BYTES = 32;

    /// The smallest message that is answered: a handshake initiation.
    private static final int INITIATION_BYTES = 148;

    /// @param endpoint follows roaming while the handshake is fresh
    private record Session(Instant handshake, Endpoint endpoint) {
        boolean is(Instant otherHandshake, Endpoint at) {
            return handshake.equals(otherHandshake) && endpoint.equals(at);
        }
    }

    private Contact contact = Contact.NONE;
    private @Nullable Session session;
    private @Nullable PublicKey handshakeKey;
    private boolean everReceived;
    private long received;
    private long sent;
    private long sentWhenReceived;
    private PathTime busyUntil;
    private PathTime observedAt;
    private PathTime receivingUntil;

    // Whether the tunnel has begun a handshake and completed none, and when that was first seen.
    private boolean awaitsHandshake;
    private PathTime handshakeBeganAt;

    // A probe reply counts for these, as tunnel traffic does.
    private long sentWhenHeard;
    private PathTime heardAt;

    PeerActivity(PathTime now) {
        this.heardAt = now;
        this.handshakeBeganAt = now;
        this.busyUntil = now;
        this.observedAt = now;
        this.receivingUntil = now;
    }

    /// Takes the tunnel's counters. If they have fallen, the peer or the tunnel is a new one.
    ///
    /// @param at the peer's endpoint, if it has a usable one
    /// @return whether something was received since the last call
    boolean observe(PeerState state, @Nullable Endpoint at, Instant wallTime, PathTime now) {
        Instant handshake = state.lastHandshake();
        if (at != null
                && handshake != null
                && PeerState.isFresh(handshake, wallTime)
                && (session == null || !session.is(handshake, at))) {
            session = new Session(handshake, at);
        }
        boolean reset = state.rxBytes() < received || state.txBytes() < sent;
        boolean increased = state.rxBytes() > (reset ? 0 : received);
        contact = next(previousIfSame(state), at, increased, wallTime);
        if (reset) {
            received = 0;
            sentWhenHeard = 0;
        }
        boolean waiting = handshake == null && state.txBytes() > 0;
        if (!awaitsHandshake) {
            handshakeBeganAt = now;
        }
        awaitsHandshake = waiting;
        if (state.rxBytes() - received >= TunnelCheck.USEFUL_SIZE) {
            // The packets may have arrived right after the previous observation.
            receivingUntil = observedAt.plus(Timings.RECEIVING);
        }
        observedAt = now;
        busyUntil = state.txBytes() == sent ? busyUntil : now.plus(Timings.BUSY);
        received = state.rxBytes();
        sent = state.txBytes();
        if (increased) {
            everReceived = true;
            heard(now);
        }
        return increased;
    }

    /// Most peers of a large cluster are idle. Keeping their previous objects lets the new ones die
    /// young, which saves a full garbage collection per minute with 1,000 peers. Ignores the
    /// preshared key, because the caller wipes it. Both tunnels return new objects, even for peers
    /// whose text they have not parsed again, because each object has its own copy of that key.
    private PeerState previousIfSame(PeerState state) {
        PeerState last = contact.state();
        return last != null
                        && last.rxBytes() == state.rxBytes()
                        && last.txBytes() == state.txBytes()
                        && last.persistentKeepalive() == state.persistentKeepalive()
                        && Objects.equals(last.lastHandshake(), state.lastHandshake())
                        && Objects.equals(last.endpoint(), state.endpoint())
                        && Objects.equals(last.publicKey(), state.publicKey())
                        && last.allowedIps().equals(state.allowedIps())
                ? last
                : state;
    }

    /// Notes that the tunnel does not have the peer.
    void absent(Instant wallTime) {
        contact =
                new Contact(
                        null,
                        wallTime,
                        null,
                        null,
                        null,
                        null,
                        hasFreshSession(wallTime),
                        contact.lastSource());
    }

    private Contact next(
            PeerState state, @Nullable Endpoint at, boolean increased, Instant wallTime) {
        boolean known = contact.state() != null;
        boolean unchanged =
                known && state.rxBytes() == received && state.txBytes() >= sentWhenReceived;
        if (!unchanged) {
            sentWhenReceived = state.rxBytes() > 0 ? state.txBytes() : 0;
        }
        Instant lastReceived = unchanged ? contact.lastReceived() : wallTime;
        Instant unanswered = unchanged ? contact.unansweredSince() : null;
        long keepalives =
                state.rxBytes() == 0
                        ? 0
                        : 1
                                + TimeUnit.NANOSECONDS.convert(
                                                Duration.between(lastReceived, wallTime))
                                        / Timings.NAT_KEEPALIVE;
        if (unanswered == null
                && state.txBytes() - sentWhenReceived
                        >= keepalives * KEEPALIVE_BYTES + INITIATION_BYTES) {
            unanswered = wallTime;
        }
        Instant handshake = state.lastHandshake();
        if (handshake != null) {
            handshakeKey = state.publicKey();
        } else if (!Objects.equals(state.publicKey(), handshakeKey)) {
            handshake = contact.lastHandshake(); // the tunnel forgets it when the key changes
        }
        Instant initiating = contact.initiatingSince();
        if (PeerState.isFresh(handshake, wallTime)) {
            initiating = null;
        } else if (initiating == null && known && state.rxBytes() > received) {
            initiating = wallTime;
        }
        Endpoint began =
                Objects.equals(handshake, contact.lastHandshake())
                        ? contact.handshakeEndpoint()
                        : at;
        boolean fresh = hasFreshSession(wallTime);
        Endpoint source = increased ? at : contact.lastSource();
        return new Contact(
                state, lastReceived, unanswered, initiating, handshake, began, fresh, source);
    }

    private boolean hasFreshSession(Instant wallTime) {
        return session != null && PeerState.isFresh(session.handshake, wallTime);
    }

    Contact contact() {
        return contact;
    }

    /// Where the peer was during its last session; null if it has had none.
    @Nullable Endpoint sessionEndpoint() {
        return session == null ? null : session.endpoint;
    }

    void heard(PathTime now) {
        heardAt = now;
        sentWhenHeard = sent;
    }

    /// Restarts the timers, for another endpoint.
    void restart(PathTime now) {
        handshakeBeganAt = now;
        heardAt = now;
    }

    boolean isUnanswered(PathTime now) {
        return sent - sentWhenHeard
                        >= (isHandshakeOverdue(now) ? INITIATION_BYTES : UNANSWERED_BYTES)
                && silentNanos(now) >= Timings.UNANSWERED;
    }

    /// Whether the tunnel has no session although it has had time for a handshake.
    boolean isHandshakeOverdue(PathTime now) {
        return awaitsHandshake && now.since(handshakeBeganAt) >= Timings.HANDSHAKE;
    }

    long silentNanos(PathTime now) {
        return now.since(heardAt);
    }

    boolean isBusy(PathTime now) {
        return now.isBefore(busyUntil);
    }

    boolean wasBusyWithin(long nanos, PathTime now) {
        return now.since(busyUntil) < nanos;
    }

    /// Whether the tunnel has certainly received more than handshakes in the last few seconds.
    boolean isReceiving(PathTime now) {
        return now.isBefore(receivingUntil);
    }

    /// Whether the tunnel has ever received anything from the peer, even before a restart.
    boolean hasEverReceived() {
        return everReceived;
    }

    long receivedBytes() {
        return received;
    }

    long sentBytes() {
        return sent;
    }
}
