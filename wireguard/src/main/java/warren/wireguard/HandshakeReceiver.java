// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PublicKey;

/// Handles all datagrams but transport data. Cheap checks come first; only messages that pass them
/// cost a key agreement. Whitepaper section 5.3. Callers hold the tunnel's state lock.
final class HandshakeReceiver {
    /// How many sources the limiter distinguishes. Our choice: 96 KiB.
    private static final int LIMITED_SOURCES = 4096;

    private final WireguardInterface tunnel;
    private final CookieIssuer cookies;
    private final LongAdder handshakes = new LongAdder();

    @GuardedBy("limiter")
    private final HandshakeRateLimiter limiter;

    HandshakeReceiver(WireguardInterface tunnel) {
        this.tunnel = tunnel;
        this.cookies = new CookieIssuer(tunnel.random());
        byte[] secret = new byte[Long.BYTES];
        tunnel.random().fill(secret);
        this.limiter =
                new HandshakeRateLimiter(
                        MemorySegment.ofArray(secret).get(MessageLayout.LE64, 0), LIMITED_SOURCES);
    }

    /// @return null if it had an effect, else the reason it did not
    @Nullable Drop receive(PacketBatch batch, int index, Arrival arrival, boolean underLoad) {
        MessageKind kind = MessageKind.of(batch.memory, batch.offset[index], batch.length[index]);
        return switch (kind) {
            case TOO_SHORT -> Drop.TOO_SHORT;
            case UNKNOWN_TYPE -> Drop.UNKNOWN_TYPE;
            case WRONG_LENGTH -> Drop.WRONG_LENGTH;
            case TRANSPORT -> throw new IllegalArgumentException("transport data is Keypair's");
            case COOKIE_REPLY -> acceptCookie(bytes(batch, index), arrival);
            case INITIATION -> {
                byte[] message = bytes(batch, index);
                Drop refused = admit(message, MessageLayout.INITIATION_MAC1, arrival, underLoad);
                yield refused != null ? refused : count(answer(message, arrival));
            }
            case RESPONSE -> {
                byte[] message = bytes(batch, index);
                Drop refused = admit(message, MessageLayout.RESPONSE_MAC1, arrival, underLoad);
                yield refused != null ? refused : count(complete(message, arrival));
            }
        };
    }

    /// Checks the MACs and the limits. A message without a valid mac1 gets no answer; under load,
    /// one without a valid mac2 gets a cookie.
    private @Nullable Drop admit(byte[] message, int mac1At, Arrival arrival, boolean underLoad) {
        if (!CookieKeys.hasMac(arrival.self().mac1Key, message, mac1At)) {
            return Drop.BAD_MAC1;
        }
        if (!underLoad) {
            return null;
        }
        Endpoint source = arrival.source();
        long now = arrival.nowNanos();
        if (!cookies.accepts(message, mac1At + MessageLayout.MAC, source, now)) {
            byte[] reply = cookies.reply(arrival.self(), message, mac1At, source, now);
            arrival.outbox().send(new Datagram(source, reply, null));
            return Drop.COOKIE_REQUIRED;
        }
        synchronized (limiter) {
            return limiter.allow(source.address(), now) ? null : Drop.RATE_LIMITED;
        }
    }

    private @Nullable Drop answer(byte[] message, Arrival arrival) {
        IncomingInitiation incoming = new IncomingInitiation(message, arrival.self());
        try {
            PublicKey claimed = incoming.openStatic(arrival.self());
            if (claimed == null) {
                return Drop.HANDSHAKE_REFUSED;
            }
            Peer peer = tunnel.peer(claimed);
            return peer == null ? Drop.UNKNOWN_PEER : peer.handshake().respond(incoming, arrival);
        } finally {
            incoming.wipe();
        }
    }

    private @Nullable Drop complete(byte[] message, Arrival arrival) {
        IndexTable.Entry entry = find(message, MessageLayout.RESPONSE_RECEIVER);
        return entry == null
                ? Drop.UNKNOWN_INDEX
                : entry.peer.handshake().complete(entry, message, arrival);
    }

    private @Nullable Drop acceptCookie(byte[] message, Arrival arrival) {
        IndexTable.Entry entry = find(message, MessageLayout.COOKIE_RECEIVER);
        return entry == null
                ? Drop.UNKNOWN_INDEX
                : entry.peer.handshake().acceptCookie(message, arrival.nowNanos());
    }

    private IndexTable.@Nullable Entry find(byte[] message, int at) {
        return tunnel.indices().find(MessageWriter.readInt(message, at));
    }

    /// Copies the message out of shared memory, so that it cannot change between two checks.
    private static byte[] bytes(PacketBatch batch, int index) {
        byte[] message = new byte[batch.length[index]];
        MemorySegment.copy(
                batch.memory,
                ValueLayout.JAVA_BYTE,
                batch.offset[index],
                message,
                0,
                message.length);
        return message;
    }

    private @Nullable Drop count(@Nullable Drop refused) {
        if (refused == null) {
            handshakes.increment();
        }
        return refused;
    }

    /// Needs no lock.
    long handshakes() {
        return handshakes.sum();
    }
}
