// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Observes a whole simulation and throws if the protocol violates an invariant. Packets arrive at
/// most once, unaltered, and where they were sent. No key is used after it expires, and no nonce
/// twice. Handshakes do not begin too often. Indices do not leak.
final class SimChecker {
    private static final int HEADER = IpHeader.V4_LENGTH;

    /// An inner packet in flight. Its number determines its content.
    private static final class Sent {
        final SimNode from;
        final SimNode to;
        final long atNanos;
        boolean delivered;

        Sent(SimNode from, SimNode to, long atNanos) {
            this.from = from;
            this.to = to;
            this.atNanos = atNanos;
        }
    }

    /// One direction of a session: the receiver, and its index for the session.
    private record Direction(SimNode receiver, int index) {}

    private static final class Session {
        static final long NO_KEYS = Long.MIN_VALUE;
        long senderKeyedNanos = NO_KEYS;
        long receiverKeyedNanos = NO_KEYS;
        long nextCounter;
    }

    private record Pair(SimNode from, SimNode to) {}

    private final SimNetwork network;
    private final List<Sent> sent = new ArrayList<>();
    private final Map<Direction, Session> sessions = new HashMap<>();
    private final Map<Pair, Long> lastInitiation = new HashMap<>();
    private final Map<Pair, Long> lastDelivery = new HashMap<>();
    private final SimTrace trace = new SimTrace();
    private int initiations;
    private int datagrams;

    SimChecker(SimNetwork network) {
        this.network = network;
    }

    /// Sends the next inner packet.
    void send(SimNode from, SimNode to) {
        int number = sent.size();
        sent.add(new Sent(from, to, network.now()));
        from.sendInner(packet(number));
    }

    // --- queries

    int initiations() {
        return initiations;
    }

    int datagrams() {
        return datagrams;
    }

    int sentCount() {
        return sent.size();
    }

    /// Throws if a packet sent within this time was not delivered.
    void checkAllDelivered(long fromNanos, long toNanos) {
        for (Sent packet : sent) {
            if (packet.atNanos >= fromNanos && packet.atNanos < toNanos && !packet.delivered) {
                throw new AssertionError(
                        "lost a packet on a good link"
                                + trace.around(packet.atNanos, packet.from, packet.to));
            }
        }
    }

    boolean deliveredSince(SimNode from, SimNode to, long sinceNanos) {
        return lastDelivery.getOrDefault(new Pair(from, to), Long.MIN_VALUE) >= sinceNanos;
    }

    // --- what the nodes and the network report

    void started(SimNode node) {
        lastInitiation.keySet().removeIf(pair -> pair.from == node); // the node forgets them too
    }

    void onWire(SimNode from, SimNode to, byte[] datagram) {
        datagrams++;
        ByteBuffer message = message(datagram);
        trace.add(network.now(), from, to, message);
        switch (message.getInt(0)) {
            case MessageLayout.TYPE_INITIATION -> checkInitiation(from, to);
            case MessageLayout.TYPE_RESPONSE -> {
                int senderIndex = message.getInt(4);
                int receiverIndex = message.getInt(8);
                session(to, receiverIndex).senderKeyedNanos = network.now();
                session(from, senderIndex).receiverKeyedNanos = network.now();
            }
            case MessageLayout.TYPE_TRANSPORT -> checkTransport(from, to, message);
            default -> check(message.getInt(0) == MessageLayout.TYPE_COOKIE_REPLY, "type");
        }
    }

    /// An initiator can have a session from the first arrival of a response on. The response's
    /// sender is the node whose index it contains.
    void arrives(SimNode at, byte[] datagram) {
        ByteBuffer message = message(datagram);
        if (message.getInt(0) == MessageLayout.TYPE_RESPONSE) {
            born(at, message.getInt(8), false);
            for (SimNode node : network.nodes) {
                if (node != at && sessions.containsKey(new Direction(node, message.getInt(4)))) {
                    born(node, message.getInt(4), true);
                }
            }
        }
    }

    void delivered(SimNode at, byte[] datagram, byte[] packet) {
        int number = ByteBuffer.wrap(packet).getInt(HEADER);
        check(number >= 0 && number < sent.size(), "delivered what was never sent");
        Sent original = sent.get(number);
        check(original.to == at, "packet " + number + " was for " + original.to);
        check(!original.delivered, "packet " + number + " was delivered twice");
        check(Arrays.equals(packet, packet(number)), "packet " + number + " was altered");
        original.delivered = true;
        lastDelivery.put(new Pair(original.from, at), network.now());
        Session session = session(at, message(datagram).getInt(4));
        long age = network.now() - session.receiverKeyedNanos;
        check(age < ProtocolConstants.REJECT_AFTER_TIME, "received with a key " + age + " ns old");
    }

    void ticked(SimNode node) {
        int peers = network.nodes.size() - 1;
        int indices = node.device().indices().size();
        // three slots, the last received and the superseded session, one handshake
        check(indices <= 6 * peers, node + " holds " + indices + " indices");
    }

    // --- checks

    private void checkInitiation(SimNode from, SimNode to) {
        initiations++;
        Long last = lastInitiation.put(new Pair(from, to), network.now());
        check(
                last == null || network.now() - last >= ProtocolConstants.REKEY_TIMEOUT,
                "initiations too close");
    }

    private void checkTransport(SimNode from, SimNode to, ByteBuffer message) {
        Session session = session(to, message.getInt(4));
        check(session.senderKeyedNanos != Session.NO_KEYS, from + " sends before it has keys");
        long age = network.now() - session.senderKeyedNanos;
        check(age < ProtocolConstants.REJECT_AFTER_TIME, "sent with a key " + age + " ns old");
        check(message.getLong(8) == session.nextCounter++, "a counter left out or used twice");
    }

    private void born(SimNode receiver, int index, boolean sender) {
        Session session = session(receiver, index);
        if (sender && session.senderKeyedNanos == Session.NO_KEYS) {
            session.senderKeyedNanos = network.now();
        }
        if (!sender && session.receiverKeyedNanos == Session.NO_KEYS) {
            session.receiverKeyedNanos = network.now();
        }
    }

    private Session session(SimNode receiver, int index) {
        return sessions.computeIfAbsent(new Direction(receiver, index), _ -> new Session());
    }

    private void check(boolean invariant, String broken) {
        if (!invariant) {
            throw new AssertionError("at " + network.now() / 1e9 + " s: " + broken);
        }
    }

    /// An IPv4 packet of 24 to 1420 bytes. Its number determines all of them.
    private byte[] packet(int number) {
        Sent about = sent.get(number);
        int hash = number * 0x9e3779b1;
        int length = HEADER + 4 + Integer.remainderUnsigned(hash, SimNode.MTU - HEADER - 3);
        byte[] packet = new byte[length];
        Arrays.fill(packet, HEADER, length, (byte) (hash >>> 24));
        ByteBuffer.wrap(packet)
                .putShort(0, (short) 0x4500)
                .putShort(2, (short) length)
                .putInt(12, (int) about.from.inner.low())
                .putInt(16, (int) about.to.inner.low())
                .putInt(HEADER, number);
        return packet;
    }

    private static ByteBuffer message(byte[] datagram) {
        return ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN);
    }
}
