// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// One peer of a simulated userspace device: handshakes, their timers, roaming and counters,
/// without
/// cryptography. The timers are those of section 6 of the whitepaper.
final class SimulatedLink {
    static final PublicKey UNUSED_KEY = new PublicKey(new byte[32]);
    static final int INITIATION_SIZE = 148;
    static final int RESPONSE_SIZE = 92;

    private static final int KEEPALIVE_SIZE = 32;
    private static final int MAX_STAGED = 128;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = Long.MAX_VALUE;

    /// The keys that a handshake gives both ends.
    static final class Session {
        private final SimulatedLink initiator;
        private final long beganNanos;

        private Session(SimulatedLink initiator, long beganNanos) {
            this.initiator = initiator;
            this.beganNanos = beganNanos;
        }
    }

    enum Type {
        INITIATION,
        RESPONSE,
        DATA
    }

    /// @param payload what the receiver does with the packet; null for handshakes and keepalives
    record Message(Type type, Session session, int size, Runnable payload) {}

    private final SimulatedInternet internet;
    private final BiConsumer<Endpoint, Message> wire;
    private final Queue<Message> staged = new ArrayDeque<>();

    private Endpoint endpoint;

    /// The previous endpoint, to which the userspace device does not roam back for a second.
    private Endpoint left;

    private long leftNanos;
    private Session initiated;
    private Session unconfirmed;
    private Session current;
    private Session previous;
    private Instant lastHandshake;
    private long nextInitiationNanos;
    private long unansweredSinceNanos = NEVER;
    private long received;
    private long sent;

    SimulatedLink(SimulatedInternet internet, BiConsumer<Endpoint, Message> wire) {
        this.internet = internet;
        this.wire = wire;
    }

    PeerState state() {
        return new PeerState(
                UNUSED_KEY,
                PresharedKey.none(),
                endpoint,
                lastHandshake,
                received,
                sent,
                0,
                List.of());
    }

    void setEndpoint(Endpoint next) {
        left = endpoint;
        leftNanos = internet.nowNanos();
        endpoint = next;
    }

    /// Stops the timers, because the peer was removed from the device.
    void close() {
        initiated = null;
    }

    void sendKeepalive() {
        send(KEEPALIVE_SIZE, null);
    }

    void send(int size, Runnable payload) {
        long nowNanos = internet.nowNanos();
        if (endpoint == null) {
            return;
        }
        if (current == null || nowNanos - current.beganNanos >= 180 * SECOND) {
            if (staged.size() == MAX_STAGED) {
                staged.remove();
            }
            staged.add(new Message(Type.DATA, null, size, payload));
            initiate();
            return;
        }
        transmit(endpoint, new Message(Type.DATA, current, size, payload));
        if (payload != null) {
            unansweredSinceNanos = Math.min(unansweredSinceNanos, nowNanos);
        }
        if (nowNanos - unansweredSinceNanos >= 15 * SECOND
                || (current.initiator == this && nowNanos - current.beganNanos >= 120 * SECOND)) {
            initiate();
        }
    }

    private void initiate() {
        if (internet.nowNanos() < nextInitiationNanos) {
            return;
        }
        Session session = new Session(this, internet.nowNanos());
        initiated = session;
        nextInitiationNanos = internet.nowNanos() + 5 * SECOND + internet.jitter(SECOND / 3);
        transmit(endpoint, new Message(Type.INITIATION, session, INITIATION_SIZE, null));
        internet.at(
                nextInitiationNanos,
                () -> {
                    if (initiated == session) {
                        initiate();
                    }
                });
    }

    private void transmit(Endpoint to, Message message) {
        sent += message.size;
        wire.accept(to, message);
    }

    void receive(Endpoint from, Message message) {
        if (!isValid(message)) {
            return;
        }
        if (!from.equals(left) || internet.nowNanos() - leftNanos >= SECOND) {
            endpoint = from;
        }
        received += message.size;
        unansweredSinceNanos = NEVER;
        if (message.type == Type.INITIATION) {
            unconfirmed = message.session;
            transmit(from, new Message(Type.RESPONSE, message.session, RESPONSE_SIZE, null));
        } else if (message.type == Type.RESPONSE) {
            begin(message.session);
            sendKeepalive();
        } else if (message.session == unconfirmed) {
            begin(message.session);
        }
        if (message.payload != null) {
            message.payload.run();
        }
    }

    private boolean isValid(Message message) {
        Session session = message.session;
        return switch (message.type) {
            case INITIATION -> true;
            case RESPONSE -> session == initiated;
            case DATA -> session == current || session == previous || session == unconfirmed;
        };
    }

    private void begin(Session session) {
        previous = unconfirmed == null || unconfirmed == session ? current : unconfirmed;
        current = session;
        initiated = null;
        unconfirmed = null;
        lastHandshake = Instant.EPOCH.plusNanos(internet.nowNanos());
        while (!staged.isEmpty()) {
            Message packet = staged.remove();
            send(packet.size, packet.payload);
        }
    }
}
