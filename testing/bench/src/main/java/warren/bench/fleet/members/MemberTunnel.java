// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.cipher.AeadChoice;
import warren.wireguard.Aead;
import warren.wireguard.Datagram;
import warren.wireguard.IncreasingTimestamps;
import warren.wireguard.Keypair;
import warren.wireguard.MessageKind;
import warren.wireguard.Outbox;
import warren.wireguard.PacketBatch;
import warren.wireguard.Peer;
import warren.wireguard.SealOutcome;
import warren.wireguard.Tai64n;
import warren.wireguard.WireguardInterface;

/// One member's WireGuard device and UDP endpoint. Its only peer is the real node. It runs on real
/// time. Confined to the loop.
final class MemberTunnel {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Room for the transport header before a packet.
    private static final int HEADROOM = 16;

    // All tunnels run on one thread, so they share these.
    private static final PacketBatch BATCH = new PacketBatch(Arena.global().allocate(1 << 17), 32);
    private static final Aead CIPHER = AeadChoice.choose(null);
    private static final Outbox OUTBOX = new Outbox();

    private final Fleet fleet;
    private final WireguardInterface device;
    private EventLoop.@Nullable Socket socket;
    private @Nullable Peer peer;

    MemberTunnel(Fleet fleet, PrivateKey key) {
        this.fleet = fleet;
        InstantSource clock = InstantSource.system();
        var timestamps =
                new IncreasingTimestamps(clock, Tai64n.ZERO, IncreasingTimestamps.Reservation.NONE);
        this.device = new WireguardInterface(CIPHER, 1, fleet.random::nextBytes, timestamps, clock);
        device.setPrivateKey(key);
        device.up(System.nanoTime(), OUTBOX);
    }

    /// @param other receives the datagrams that are not WireGuard's
    void listen(Endpoint at, BiConsumer<Endpoint, byte[]> other) throws IOException {
        socket = fleet.loop.listen(at, (from, datagram) -> receive(from, datagram, other));
        fleet.loop.after(fleet.random.nextLong(TICK_NANOS), this::tick);
    }

    PublicKey publicKey() {
        return Objects.requireNonNull(device.publicKey());
    }

    @Nullable PublicKey peerKey() {
        return peer == null ? null : peer.publicKey();
    }

    /// Adds the real node as a peer, or updates it.
    void configure(NodeRecord record, PresharedKey presharedKey) {
        PublicKey key = record.content().wireguardKey();
        Peer known = peer;
        if (known == null) {
            known = Objects.requireNonNull(device.addPeer(key));
            peer = known;
        } else if (!known.publicKey().equals(key)) {
            device.rotatePeerKey(known.publicKey(), key, System.nanoTime(), OUTBOX);
        }
        known.setPresharedKey(presharedKey);
        known.allow(IpPrefix.of(NodeAddress.of(fleet.cluster, record.id())));
        for (var claim : record.content().claims()) {
            known.allow(claim.prefix());
        }
        Endpoint endpoint = endpoint(record);
        if (known.endpoint() == null && endpoint != null) {
            known.setEndpoint(endpoint, System.nanoTime());
        }
        flush();
    }

    /// The first endpoint that a node advertises; null if it has none.
    static @Nullable Endpoint endpoint(NodeRecord record) {
        return record.content().endpoints().stream()
                .map(it -> Endpoint.of(it.address(), it.port()))
                .findFirst()
                .orElse(null);
    }

    /// From now on, neither sends nor receives anything.
    void switchOff() {
        device.down();
    }

    /// Encrypts and sends an IP packet.
    void send(byte[] packet) {
        load(packet, HEADROOM);
        Peer to = device.route(BATCH, 0);
        if (to != null
                && to.seal(BATCH, 0, 1, Overlay.MTU, System.nanoTime(), OUTBOX)
                        == SealOutcome.SEALED) {
            sendSealed(to, 1);
        }
        flush();
    }

    /// Sends a datagram from the tunnel's port, outside the tunnel.
    void sendDatagram(Endpoint to, byte[] datagram) {
        if (socket != null && device.isUp()) {
            socket.send(to, datagram);
        }
    }

    private void receive(Endpoint from, byte[] datagram, BiConsumer<Endpoint, byte[]> other) {
        if (!device.isUp()) {
            return;
        }
        load(datagram, 0);
        long nowNanos = System.nanoTime();
        switch (MessageKind.of(BATCH.memory, 0, datagram.length)) {
            case TRANSPORT -> {
                Keypair keypair = device.keypair(BATCH, 0);
                if (keypair != null && keypair.open(BATCH, 0, 1, from, nowNanos, OUTBOX) > 0) {
                    fleet.overlay.deliver(BATCH.memory, BATCH.offset[0], BATCH.length[0]);
                }
            }
            case UNKNOWN_TYPE -> other.accept(from, datagram);
            default -> device.receiveHandshake(BATCH, 0, from, nowNanos, false, OUTBOX);
        }
        flush();
    }

    private void tick() {
        long _ = device.onTimer(System.nanoTime(), OUTBOX);
        flush();
        fleet.loop.after(TICK_NANOS, this::tick);
    }

    private void flush() {
        for (Peer to = OUTBOX.pollFlush(); to != null; to = OUTBOX.pollFlush()) {
            int count;
            do {
                count = to.sealStaged(BATCH, Overlay.MTU, System.nanoTime(), OUTBOX);
                sendSealed(to, count);
            } while (count > 0);
        }
        for (Datagram next = OUTBOX.pollDatagram(); next != null; next = OUTBOX.pollDatagram()) {
            sendDatagram(next.to(), next.bytes());
        }
    }

    private void sendSealed(Peer to, int count) {
        for (int i = 0; i < count; i++) {
            MemorySegment sealed = BATCH.memory.asSlice(BATCH.offset[i], BATCH.length[i]);
            sendDatagram(Objects.requireNonNull(to.endpoint()), sealed.toArray(JAVA_BYTE));
        }
    }

    private static void load(byte[] bytes, int offset) {
        BATCH.offset[0] = offset;
        BATCH.length[0] = bytes.length;
        MemorySegment.copy(bytes, 0, BATCH.memory, JAVA_BYTE, offset, bytes.length);
    }
}
