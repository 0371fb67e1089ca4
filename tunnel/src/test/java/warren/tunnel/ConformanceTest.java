// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import warren.linux.tun.VnetHeader;
import warren.tunnel.cipher.Backends;
import warren.tunnel.packet.InnerStream;
import warren.tunnel.userspace.Offloads;
import warren.wireguard.JceAead;

/// Whole devices, with each backend and with each offload missing: one device delivers exactly what
/// the other was given, except that segments may be coalesced. The other device always uses the
/// JDK's cipher.
@Timeout(180)
class ConformanceTest {
    private static final int ROUNDS = 24;
    private static final int JUMBO = 9000;
    private static final int LARGEST = 60_000;

    /// How many bytes fit into a pipe, with the kernel's overhead.
    private static final int ROUND_BYTES = 60_000;

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @TempDir Path directory;

    static Stream<Arguments> settings() {
        List<Arguments> settings = new ArrayList<>();
        for (String backend : Backends.names()) {
            settings.add(Arguments.of(backend, "tso,uso,gso,gro,coalesce"));
            settings.add(Arguments.of(backend, "none"));
        }
        for (String offloads :
                List.of(
                        "uso,gso,gro,coalesce",
                        "tso,gso,gro,coalesce",
                        "tso,uso,gro,coalesce",
                        "tso,uso,gso,coalesce",
                        "tso,uso,gso,gro")) {
            settings.add(Arguments.of("libcrypto", offloads));
        }
        return settings.stream();
    }

    @ParameterizedTest
    @MethodSource("settings")
    void packetsArriveUnchanged(String backend, String offloads) throws Exception {
        try (FaultyLink wire = new FaultyLink(random);
                PipedPair pair = pair(backend, offloads, wire)) {
            for (int round = 0; round < ROUNDS; round++) {
                List<PipedPair.Input> inputs = inputs();
                List<ByteBuffer> expected = packets(inputs);
                List<byte[]> taken = pair.exchange(round % 2 == 0, inputs, expected::size);
                assertEquals(expected, sorted(taken), "seed " + seed + " round " + round);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void damagedMessagesDoNotAffectOthers(String backend, String offloads) throws Exception {
        try (FaultyLink wire = new FaultyLink(random);
                PipedPair pair = pair(backend, offloads, wire)) {
            pair.exchange(true, List.of(PipedPair.Input.whole(odd(100))), () -> 1);
            wire.injectFaults();
            int given = 1;
            int arrived = 1;
            for (int round = 0; round < ROUNDS; round++) {
                List<PipedPair.Input> inputs = equalInputs();
                given += inputs.size();
                int all = given;
                int before = arrived;
                List<byte[]> taken =
                        pair.exchange(
                                round % 2 == 0,
                                inputs,
                                () ->
                                        wire.seen() < all
                                                ? Integer.MAX_VALUE
                                                : all - wire.corrupted() - before);
                List<ByteBuffer> known = packets(inputs);
                for (ByteBuffer packet : sorted(taken)) {
                    assertTrue(known.remove(packet), "changed or twice: seed " + seed);
                }
                arrived += taken.size();
                assertEquals(all - wire.corrupted(), arrived, "seed " + seed + " round " + round);
            }
            assertTrue(wire.corrupted() > 0, "seed " + seed);
        }
    }

    private PipedPair pair(String backend, String offloads, FaultyLink wire) throws Exception {
        return new PipedPair(
                directory, Backends.of(backend), new JceAead(), Offloads.wanted(offloads), wire);
    }

    /// As many packets as fit into a pipe, or one that is segmented and coalesced again.
    private List<PipedPair.Input> inputs() {
        List<PipedPair.Input> inputs = new ArrayList<>();
        int packets = 0;
        int bytes = 0;
        while (true) {
            PipedPair.Input input = random.nextInt(4) == 0 ? split() : PipedPair.Input.whole(odd());
            packets += input.packets().size();
            bytes += input.frame().length;
            if (packets > PipedPair.PACKETS_MAX || bytes > ROUND_BYTES) {
                return inputs.isEmpty() ? List.of(PipedPair.Input.whole(odd(JUMBO))) : inputs;
            }
            inputs.add(input);
        }
    }

    private List<PipedPair.Input> equalInputs() {
        int length = 100 + random.nextInt(1320);
        List<PipedPair.Input> inputs = new ArrayList<>();
        for (int i = 0; i < PipedPair.PACKETS_MAX / 2; i++) {
            inputs.add(PipedPair.Input.whole(odd(length)));
        }
        return inputs;
    }

    /// A packet as a kernel with segmentation offload hands it over.
    private PipedPair.Input split() {
        InnerStream stream = InnerStream.random(random);
        stream.port = random.nextInt(65_536);
        int size = 100 + random.nextInt(1200);
        byte[] payload = new byte[1 + random.nextInt(PipedPair.PACKETS_MAX * size)];
        random.nextBytes(payload);
        byte[] packet = stream.superPacket(payload);
        byte[] frame = new byte[VnetHeader.LENGTH + packet.length];
        System.arraycopy(packet, 0, frame, VnetHeader.LENGTH, packet.length);
        int type =
                !stream.tcp
                        ? VnetHeader.VIRTIO_NET_HDR_GSO_UDP_L4
                        : stream.v6
                                ? VnetHeader.VIRTIO_NET_HDR_GSO_TCPV6
                                : VnetHeader.VIRTIO_NET_HDR_GSO_TCPV4;
        VnetHeader.writeGso(
                MemorySegment.ofArray(frame),
                0,
                type,
                stream.headers(),
                size,
                stream.start(),
                stream.checksum());
        return new PipedPair.Input(frame, stream.split(payload, size));
    }

    private byte[] odd() {
        return odd(
                switch (random.nextInt(40)) {
                    case 0 -> LARGEST - 200;
                    case 1, 2, 3 -> JUMBO;
                    default -> 60 + random.nextInt(1360);
                });
    }

    /// An IP packet with everything that a tunnel must ignore: any protocol, marks, options,
    /// extension headers or fragments.
    private byte[] odd(int length) {
        byte[] packet = new byte[length];
        random.nextBytes(packet);
        ByteBuffer header = ByteBuffer.wrap(packet);
        if (random.nextBoolean()) {
            int words = 5 + random.nextInt(11);
            header.put(0, (byte) (0x40 | words)).putShort(2, (short) length);
        } else {
            header.put(0, (byte) (0x60 | random.nextInt(16))).putShort(4, (short) (length - 40));
        }
        return packet;
    }

    private static List<ByteBuffer> packets(List<PipedPair.Input> inputs) {
        return sorted(inputs.stream().flatMap(input -> input.packets().stream()).toList());
    }

    private static List<ByteBuffer> sorted(List<byte[]> packets) {
        List<byte[]> sorted = new ArrayList<>(packets);
        sorted.sort(Arrays::compare);
        List<ByteBuffer> buffers = new ArrayList<>();
        sorted.forEach(packet -> buffers.add(ByteBuffer.wrap(packet)));
        return buffers;
    }
}
