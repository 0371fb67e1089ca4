// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import warren.lab.Await;
import warren.linux.tun.TunPipe;
import warren.linux.tun.VnetHeader;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PrivateKey;
import warren.tunnel.packet.BatchLayout;
import warren.tunnel.packet.Segmenter;
import warren.tunnel.uapi.UapiClient;
import warren.tunnel.userspace.Offloads;
import warren.tunnel.userspace.TunnelOptions;
import warren.tunnel.userspace.UserspaceInterface;
import warren.wireguard.Aead;
import warren.wireguard.X25519;

/// Two devices of this process, with pipes as TUN devices and a [FaultyLink] as the wire. So a test
/// can compare the packets that one gets with those that the other delivers, byte by byte.
///
/// A pipe holds ten packets; more are lost, as on any network. So [#exchange] never has more than
/// that in flight.
final class PipedPair implements AutoCloseable {
    /// `net.unix.max_dgram_qlen`.
    static final int PACKETS_MAX = 10;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment frame = arena.allocate(VnetHeader.LENGTH + 65_535L, 64);
    private final BatchLayout room = new BatchLayout(arena);
    private final Segmenter segmenter = new Segmenter();
    private final Path directory;
    private final TunPipe leftPipe = TunPipe.open("left");
    private final TunPipe rightPipe = TunPipe.open("right");
    private final UserspaceInterface left;
    private final UserspaceInterface right;

    /// A frame to give to a device, with its header, and the packets that it represents.
    @SuppressWarnings("ArrayRecordComponent") // never compared or printed
    record Input(byte[] frame, List<byte[]> packets) {
        Input {
            packets = List.copyOf(packets);
        }

        static Input whole(byte[] packet) {
            byte[] frame = new byte[VnetHeader.LENGTH + packet.length];
            System.arraycopy(packet, 0, frame, VnetHeader.LENGTH, packet.length);
            return new Input(frame, List.of(packet));
        }
    }

    PipedPair(Path directory, Aead left, Aead right, Offloads offloads, FaultyLink wire)
            throws IOException {
        this.directory = directory;
        this.left = start("left", left, offloads, leftPipe);
        this.right = start("right", right, offloads, rightPipe);
        configure("left", 1, wire);
        configure("right", 2, wire);
        wire.connect(client("left").get().listenPort(), client("right").get().listenPort());
        room.clear(TunnelOptions.DEFAULT_MTU);
    }

    /// Gives frames to one device, and reads from the other until `packets` have arrived.
    ///
    /// @param toRight the direction
    List<byte[]> exchange(boolean toRight, List<Input> inputs, IntSupplier packets)
            throws InterruptedException {
        for (Input input : inputs) {
            MemorySegment.copy(input.frame(), 0, frame, JAVA_BYTE, 0, input.frame().length);
            TunPipe pipe = toRight ? leftPipe : rightPipe;
            Await.until("room", () -> pipe.give(frame, input.frame().length));
        }
        List<byte[]> taken = new ArrayList<>();
        Await.until(
                "packets",
                () -> {
                    take(toRight ? rightPipe : leftPipe, taken);
                    return taken.size() >= packets.getAsInt();
                });
        return taken;
    }

    private void take(TunPipe pipe, List<byte[]> taken) {
        for (int got = pipe.take(frame); got > 0; got = pipe.take(frame)) {
            assertTrue(segmenter.begin(frame, 0, got - VnetHeader.LENGTH));
            while (!segmenter.fill(room)) {
                empty(taken);
            }
            empty(taken);
        }
    }

    private void empty(List<byte[]> taken) {
        for (int i = 0; i < room.batch.count; i++) {
            taken.add(
                    room.batch
                            .memory
                            .asSlice(room.batch.offset[i], room.batch.length[i])
                            .toArray(JAVA_BYTE));
        }
        room.clear(TunnelOptions.DEFAULT_MTU);
    }

    private UserspaceInterface start(String name, Aead aead, Offloads offloads, TunPipe pipe)
            throws IOException {
        // one thread for both directions on the left, two on the right
        boolean shared = name.equals("left");
        var options = new TunnelOptions(name, aead, offloads, 1, shared, directory, directory);
        return UserspaceInterface.start(options, pipe::tun);
    }

    private void configure(String name, int number, FaultyLink wire) throws IOException {
        Endpoint endpoint = Endpoint.of(IpAddress.parse("127.0.0.1"), wire.port());
        PeerConfig peer =
                PeerConfig.of(new X25519().publicKey(key(3 - number)))
                        .withEndpoint(endpoint)
                        .withAllowedIps(
                                List.of(IpPrefix.parse("0.0.0.0/0"), IpPrefix.parse("::/0")));
        client(name)
                .set(
                        InterfaceConfig.unchanged()
                                .withPrivateKey(key(number))
                                .withListenPort(0)
                                .withPeer(peer));
    }

    private UapiClient client(String name) {
        return new UapiClient(directory.resolve(name + ".sock"));
    }

    private static PrivateKey key(int number) {
        byte[] bytes = new byte[X25519.LENGTH];
        bytes[3] = (byte) number;
        return new PrivateKey(bytes);
    }

    @Override
    public void close() throws IOException {
        left.close();
        right.close();
        leftPipe.close();
        rightPipe.close();
        arena.close();
    }
}
