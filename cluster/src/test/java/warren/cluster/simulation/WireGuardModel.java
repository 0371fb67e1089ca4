// SPDX-License-Identifier: Apache-2.0
package warren.cluster.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One peer of a WireGuard device without cryptography: handshakes, sessions, roaming and the
/// timers of section 6 of the whitepaper. Events and time go in, and messages come out.
/// `WireGuardModelTest` compares it with the `wireguard` module.
///
/// It omits cookies, message counters, key rotation and the wiping of keys after 540 s. Times must
/// not be negative, and the network must not duplicate data messages.
///
/// @param <E> an endpoint of the simulated network
public final class WireGuardModel<E> {
    public static final int INITIATION_SIZE = 148;
    public static final int RESPONSE_SIZE = 92;

    /// The bytes that a data message adds to its packet.
    public static final int OVERHEAD = 32;

    private static final long REKEY_AFTER_SENDING = SECONDS.toNanos(120);
    private static final long REKEY_AFTER_RECEIVING = SECONDS.toNanos(165);
    private static final long REJECT_AFTER = SECONDS.toNanos(180);
    private static final long REKEY_ATTEMPT_TIME = SECONDS.toNanos(90);
    private static final long REKEY_TIMEOUT = SECONDS.toNanos(5);
    private static final long KEEPALIVE_TIMEOUT = SECONDS.toNanos(10);
    private static final long MAX_JITTER = MILLISECONDS.toNanos(333);
    private static final long MIN_INITIATION_INTERVAL = MILLISECONDS.toNanos(20);
    private static final long HOLD_DOWN = SECONDS.toNanos(1);
    private static final long NEVER = Long.MAX_VALUE;
    private static final int MAX_STAGED = 128;
    private static final Packet KEEPALIVE = new Packet(OVERHEAD, null);

    /// What happens to two initiations that cross.
    public enum Crossing {
        /// The `wireguard` module keeps the two roles apart.
        BOTH_COMPLETE,
        /// Linux has one handshake state per peer, which a received initiation overwrites. The
        /// model has no other trait of Linux, and no test compares this mode with a kernel.
        BOTH_FAIL
    }

    /// The simulation around the model. Its methods must not call the model.
    public interface Host<E> {
        void transmit(E to, Message message);

        /// Asks for a call of [WireGuardModel#onTimer]. Earlier requests need not be cancelled.
        void wakeAt(long nanos);

        /// How far the machine's wall clock is ahead.
        default long skewNanos() {
            return 0;
        }
    }

    public enum Type {
        INITIATION,
        RESPONSE,
        DATA
    }

    /// Identifies a handshake, and the session that results from it, at both ends.
    public static final class Handshake {
        private final long timestamp;

        private Handshake(long timestamp) {
            this.timestamp = timestamp;
        }
    }

    /// @param size the bytes of UDP payload
    /// @param payload what the receiver does with the packet; null for handshakes and keepalives
    public record Message(Type type, Handshake handshake, int size, @Nullable Runnable payload) {}

    private record Packet(int size, @Nullable Runnable payload) {}

    private record Session(Handshake handshake, boolean initiator, long beganNanos) {
        boolean isUsable(long nowNanos) {
            return nowNanos - beganNanos < REJECT_AFTER;
        }

        boolean needsRenewal(long ageNanos, long nowNanos) {
            return initiator && nowNanos - beganNanos >= ageNanos;
        }
    }

    private final Crossing crossing;
    private final RandomGenerator random;
    private final Host<E> host;
    private final Queue<Packet> staged = new ArrayDeque<>(1);

    private @Nullable E endpoint;
    private @Nullable E replacedEndpoint;
    private long holdDownEndNanos;

    private @Nullable Handshake initiated;
    private long nextInitiationNanos;
    private long nextResponseNanos;
    private long attemptsEndNanos;
    private long greatestTimestamp = Long.MIN_VALUE;
    private long lastHandshakeNanos = NEVER;
    private boolean renewedOnReceive;

    // Only the current session sends, but all of them receive. `KeypairSlots` explains why.
    private @Nullable Session current;
    private @Nullable Session next;
    private @Nullable Session previous;
    private @Nullable Session lastReceived;
    private @Nullable Session superseded;
    private @Nullable Handshake rival;
    private @Nullable E rivalSource;

    // These deadlines are those of `PeerTimers`.
    private long retryNanos = NEVER;
    private long keepaliveNanos = NEVER;
    private long newHandshakeNanos = NEVER;
    private long persistentNanos = NEVER;

    private long wakeNanos = NEVER;
    private long jitterNanos;
    private int persistentSeconds;
    private boolean keepaliveAgain;

    public WireGuardModel(Crossing crossing, RandomGenerator random, Host<E> host) {
        this.crossing = crossing;
        this.random = random;
        this.host = host;
    }

    public @Nullable E endpoint() {
        return endpoint;
    }

    /// @param origin the wall time at which the simulation's clock was zero
    public @Nullable Instant lastHandshake(Instant origin) {
        return lastHandshakeNanos == NEVER ? null : origin.plusNanos(lastHandshakeNanos);
    }

    public boolean hasSession(long nowNanos) {
        return current != null && current.isUsable(nowNanos);
    }

    /// Like the userspace device, the model does not roam back to the old endpoint for a second.
    public void setEndpoint(E to, long nowNanos) {
        if (!to.equals(endpoint)) {
            replacedEndpoint = endpoint;
            holdDownEndNanos = nowNanos + HOLD_DOWN;
            endpoint = to;
        }
    }

    /// @param seconds 0 for off; turning it on sends the first keepalive at once
    public void setPersistentKeepalive(int seconds, long nowNanos) {
        boolean turnedOn = persistentSeconds == 0 && seconds != 0;
        persistentSeconds = seconds;
        restartPersistent(nowNanos);
        if (turnedOn) {
            sendKeepalive(nowNanos);
        }
        schedule();
    }

    /// Stops the timers, because the peer was removed. Only [#onTimer] may be called afterwards.
    public void close() {
        wakeNanos = NEVER;
    }

    /// Sends a packet, or keeps it until there is a session. Without an endpoint it is lost.
    ///
    /// @param size includes the [#OVERHEAD]
    public void send(int size, Runnable payload, long nowNanos) {
        if (endpoint == null) {
            return;
        }
        if (staged.size() == MAX_STAGED) {
            staged.remove();
        }
        staged.add(new Packet(size, payload));
        flush(nowNanos);
        schedule();
    }

    /// Handles a message of the peer, and runs its payload last.
    ///
    /// @return whether the message was accepted
    public boolean receive(E from, Message message, long nowNanos) {
        boolean accepted =
                switch (message.type) {
                    case INITIATION -> onInitiation(from, message.handshake, nowNanos);
                    case RESPONSE -> onResponse(from, message.handshake, nowNanos);
                    case DATA -> onData(from, message, nowNanos);
                };
        schedule();
        if (accepted && message.payload != null) {
            message.payload.run();
        }
        return accepted;
    }

    public void onTimer(long nowNanos) {
        if (nowNanos < wakeNanos) {
            return;
        }
        wakeNanos = NEVER;
        if (nowNanos >= retryNanos) {
            retryNanos = NEVER;
            if (nowNanos < attemptsEndNanos) {
                initiate(nowNanos);
            } else {
                keepaliveNanos = NEVER;
                staged.clear();
            }
        }
        boolean keepalive = nowNanos >= keepaliveNanos;
        if (keepalive) {
            keepaliveNanos = keepaliveAgain ? nowNanos + KEEPALIVE_TIMEOUT : NEVER;
            keepaliveAgain = false;
        }
        if (nowNanos >= newHandshakeNanos) {
            newHandshakeNanos = NEVER;
            requestHandshake(nowNanos);
        }
        if (nowNanos >= persistentNanos) {
            restartPersistent(nowNanos);
            sendKeepalive(nowNanos);
        } else if (keepalive) {
            sendAnything(nowNanos);
        }
        schedule();
    }

    private boolean onInitiation(E from, Handshake handshake, long nowNanos) {
        if (handshake.timestamp <= greatestTimestamp || nowNanos < nextResponseNanos) {
            return false;
        }
        greatestTimestamp = handshake.timestamp;
        nextResponseNanos = nowNanos + MIN_INITIATION_INTERVAL;
        if (crossing == Crossing.BOTH_FAIL) {
            initiated = null;
        }
        previous = null;
        next = new Session(handshake, false, nowNanos);
        rival = handshake;
        rivalSource = from;
        authenticated(from, nowNanos);
        transmit(from, new Message(Type.RESPONSE, handshake, RESPONSE_SIZE, null), nowNanos);
        return true;
    }

    private boolean onResponse(E from, Handshake handshake, long nowNanos) {
        if (handshake != initiated) {
            return false;
        }
        if (from.equals(rivalSource)) {
            rival = null;
        }
        initiated = null;
        superseded = current;
        previous = next == null ? current : next;
        establish(new Session(handshake, true, nowNanos), nowNanos);
        authenticated(from, nowNanos);
        sendKeepalive(nowNanos); // The responder may send only after it has received.
        return true;
    }

    private boolean onData(E from, Message message, long nowNanos) {
        Session session = find(message.handshake);
        if (session == null || !session.isUsable(nowNanos)) {
            return false;
        }
        authenticated(from, nowNanos);
        if (!matches(lastReceived, message.handshake)) {
            lastReceived = session;
            superseded = null;
        }
        boolean confirms = matches(next, message.handshake) && !session.initiator;
        if (confirms) {
            previous = current;
            initiated = message.handshake == rival ? null : initiated;
            establish(session, nowNanos);
        } else if (matches(next, message.handshake)) {
            previous = current;
            current = session;
            next = null;
        } else if (message.handshake == rival && matches(previous, rival)) {
            rival = null;
            superseded = current;
            next = current;
            current = session;
        }
        if (!renewedOnReceive && current.needsRenewal(REKEY_AFTER_RECEIVING, nowNanos)) {
            renewedOnReceive = true;
            requestHandshake(nowNanos);
        }
        if (message.payload != null) {
            keepaliveAgain = keepaliveNanos != NEVER;
            keepaliveNanos = Math.min(keepaliveNanos, nowNanos + KEEPALIVE_TIMEOUT);
        }
        if (confirms) {
            flush(nowNanos);
        }
        return true;
    }

    private @Nullable Session find(Handshake handshake) {
        for (Session session : new Session[] {current, next, previous, lastReceived, superseded}) {
            if (matches(session, handshake)) {
                return session;
            }
        }
        return null;
    }

    private static boolean matches(@Nullable Session session, @Nullable Handshake handshake) {
        return session != null && session.handshake == handshake;
    }

    private void establish(Session session, long nowNanos) {
        current = session;
        next = null;
        retryNanos = NEVER;
        renewedOnReceive = false;
        lastHandshakeNanos = nowNanos;
    }

    private void authenticated(E from, long nowNanos) {
        if (nowNanos >= holdDownEndNanos || !from.equals(replacedEndpoint)) {
            endpoint = from;
        }
        newHandshakeNanos = NEVER;
        restartPersistent(nowNanos);
    }

    private void sendKeepalive(long nowNanos) {
        keepaliveNanos = NEVER;
        sendAnything(nowNanos);
    }

    /// A waiting packet serves as a keepalive.
    private void sendAnything(long nowNanos) {
        if (staged.isEmpty()) {
            staged.add(KEEPALIVE);
        }
        flush(nowNanos);
    }

    private void flush(long nowNanos) {
        if (endpoint == null) {
            return;
        }
        while (hasSession(nowNanos) && !staged.isEmpty()) {
            Packet packet = staged.remove();
            Message data = new Message(Type.DATA, current.handshake, packet.size, packet.payload);
            transmit(endpoint, data, nowNanos);
        }
        if (!hasSession(nowNanos) || current.needsRenewal(REKEY_AFTER_SENDING, nowNanos)) {
            requestHandshake(nowNanos);
        }
    }

    private void requestHandshake(long nowNanos) {
        attemptsEndNanos = nowNanos + REKEY_ATTEMPT_TIME;
        if (nowNanos >= nextInitiationNanos) {
            initiate(nowNanos);
        }
    }

    private void initiate(long nowNanos) {
        rival = null;
        initiated = new Handshake(nowNanos + host.skewNanos());
        jitterNanos = (Integer.toUnsignedLong(random.nextInt()) * MAX_JITTER) >>> Integer.SIZE;
        nextInitiationNanos = nowNanos + REKEY_TIMEOUT;
        retryNanos = nextInitiationNanos + jitterNanos;
        transmit(
                endpoint, new Message(Type.INITIATION, initiated, INITIATION_SIZE, null), nowNanos);
    }

    private void transmit(E to, Message message, long nowNanos) {
        if (message.type != Type.DATA || message.payload != null) {
            keepaliveNanos = NEVER;
        }
        if (message.payload != null && newHandshakeNanos == NEVER) {
            newHandshakeNanos = nowNanos + KEEPALIVE_TIMEOUT + REKEY_TIMEOUT + jitterNanos;
        }
        restartPersistent(nowNanos);
        host.transmit(to, message);
    }

    private void restartPersistent(long nowNanos) {
        persistentNanos =
                persistentSeconds == 0 ? NEVER : nowNanos + SECONDS.toNanos(persistentSeconds);
    }

    /// Most packets only postpone deadlines, and then cost the simulation no further event.
    private void schedule() {
        long dueNanos =
                Math.min(
                        Math.min(retryNanos, keepaliveNanos),
                        Math.min(newHandshakeNanos, persistentNanos));
        if (dueNanos < wakeNanos) {
            wakeNanos = dueNanos;
            host.wakeAt(dueNanos);
        }
    }
}
