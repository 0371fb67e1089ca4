// SPDX-License-Identifier: Apache-2.0
package warren.cluster.simulation;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PrivateKey;
import warren.wireguard.Datagram;
import warren.wireguard.JceAead;
import warren.wireguard.Keypair;
import warren.wireguard.MessageKind;
import warren.wireguard.Outbox;
import warren.wireguard.PacketBatch;
import warren.wireguard.Peer;
import warren.wireguard.SealOutcome;
import warren.wireguard.Tai64n;
import warren.wireguard.WireguardInterface;

/// A real [WireguardInterface] with one peer, which takes the same events as a [WireGuardModel].
final class RealPeer {
    private static final int MTU = 1420;
    private static final int HEADROOM = 16;

    private final PacketBatch batch = new PacketBatch(Arena.ofAuto().allocate(1 << 16), 256);
    private final Outbox outbox = new Outbox();
    private final List<Datagram> sent = new ArrayList<>();
    private final LongSupplier clock;
    private final WireguardInterface device;
    private Peer peer;
    private int lastRandom;

    RealPeer(Random random, LongSupplier clock) {
        this.clock = clock;
        device =
                new WireguardInterface(
                        new JceAead(),
                        1,
                        bytes -> {
                            random.nextBytes(bytes);
                            lastRandom =
                                    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
                        },
                        () -> new Tai64n(1 + clock.getAsLong(), 0).toBytes(),
                        () -> Instant.EPOCH.plusNanos(clock.getAsLong()));
        byte[] key = new byte[32];
        random.nextBytes(key);
        device.setPrivateKey(new PrivateKey(key));
        device.up(clock.getAsLong(), outbox);
    }

    Peer peer() {
        return peer;
    }

    /// After an initiation, this is the number that determined its jitter.
    int lastRandom() {
        return lastRandom;
    }

    void replacePeer(RealPeer other) {
        device.removePeers();
        peer = device.addPeer(other.device.publicKey());
        peer.allow(IpPrefix.parse("0.0.0.0/0"));
    }

    void setPersistentKeepalive(int seconds) {
        peer.setPersistentKeepalive(seconds, clock.getAsLong(), outbox);
    }

    /// Sends an IPv4 packet of less than 256 bytes.
    void send(int length) {
        byte[] packet = new byte[length];
        packet[0] = 0x45;
        packet[3] = (byte) length;
        load(packet);
        if (peer.seal(batch, 0, 1, MTU, clock.getAsLong(), outbox) == SealOutcome.SEALED) {
            collect(1);
        }
    }

    /// Returns whether the message was accepted.
    boolean receive(Endpoint from, byte[] message) {
        long before = peer.receivedBytes();
        load(message);
        if (MessageKind.of(batch.memory, HEADROOM, message.length) != MessageKind.TRANSPORT) {
            device.receiveHandshake(batch, 0, from, clock.getAsLong(), false, outbox);
        } else if (device.keypair(batch, 0) instanceof Keypair keypair) {
            var _ = keypair.open(batch, 0, 1, from, clock.getAsLong(), outbox);
        }
        return peer.receivedBytes() > before;
    }

    void onTimer() {
        var _ = device.onTimer(clock.getAsLong(), outbox);
    }

    /// Runs no timer, because none is due at time zero.
    long nextDeadline() {
        return device.onTimer(0, outbox);
    }

    /// Finishes an event and returns what it sent, with data before handshakes.
    List<Datagram> drain() {
        while (outbox.pollFlush() != null) {
            collect(peer.sealStaged(batch, MTU, clock.getAsLong(), outbox));
        }
        for (Datagram it = outbox.pollDatagram(); it != null; it = outbox.pollDatagram()) {
            sent.add(it);
        }
        List<Datagram> all = List.copyOf(sent);
        sent.clear();
        return all;
    }

    private void load(byte[] bytes) {
        batch.offset[0] = HEADROOM;
        batch.length[0] = bytes.length;
        batch.memory.asSlice(HEADROOM).copyFrom(MemorySegment.ofArray(bytes));
    }

    private void collect(int count) {
        for (int i = 0; i < count; i++) {
            MemorySegment message = batch.memory.asSlice(batch.offset[i], batch.length[i]);
            sent.add(new Datagram(peer.endpoint(), message.toArray(ValueLayout.JAVA_BYTE), peer));
        }
    }
}
