// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import warren.linux.tun.VnetHeader;
import warren.wireguard.Keypair;

final class SegmenterTest {
    private static final int MTU = 1420;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment incoming = arena.allocate(VnetHeader.LENGTH + 65_535);
    private final BatchLayout layout = new BatchLayout(arena);
    private final Segmenter segmenter = new Segmenter();

    @AfterEach
    void close() {
        arena.close();
    }

    @Test
    void matchesTheReferenceForAnyHeaders() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            InnerStream stream = InnerStream.random(random);
            byte[] payload = new byte[random.nextInt(1, 65_000 - stream.headers())];
            random.nextBytes(payload);
            int size = random.nextInt(Math.max(1, payload.length / 200), 9_000);
            List<byte[]> packets = segment(stream.superPacket(payload), stream, size);
            List<byte[]> expected = stream.split(payload, size);
            assertEquals(expected.size(), packets.size(), "seed " + seed);
            for (int i = 0; i < packets.size(); i++) {
                assertArrayEquals(expected.get(i), packets.get(i), "seed " + seed + " at " + i);
            }
        }
    }

    @Test
    void finishesTheChecksumOfAWholePacket() {
        for (boolean tcp : new boolean[] {true, false}) {
            InnerStream stream = new InnerStream(false, tcp, new byte[0], new byte[0]);
            byte[] payload = new byte[101];
            new Random(1).nextBytes(payload);
            put(stream.superPacket(payload));
            VnetHeader.writeGso(incoming, 0, 0, 0, 0, stream.start(), tcp ? 16 : 6);
            layout.clear(MTU);
            assertTrue(segmenter.begin(incoming, 0, stream.headers() + payload.length));
            assertTrue(segmenter.fill(layout));
            assertArrayEquals(stream.split(payload, 9_000).getFirst(), taken().getFirst());
        }
    }

    @Test
    void passesCompletePacketsUnchanged() {
        Random random = new Random(3);
        for (int length : new int[] {1, 19, 20, 1420, 9000, 65_535}) {
            byte[] packet = new byte[length];
            random.nextBytes(packet);
            put(packet);
            VnetHeader.writeNone(incoming, 0);
            layout.clear(MTU);
            assertTrue(segmenter.begin(incoming, 0, length));
            assertTrue(segmenter.fill(layout));
            assertArrayEquals(packet, taken().getFirst());
        }
    }

    @Test
    void sealedMessagesAreContiguous() {
        InnerStream stream = new InnerStream(false, true, new byte[0], new byte[12]);
        put(stream.superPacket(new byte[20_000]));
        VnetHeader.writeGso(incoming, 0, 1, stream.headers(), 1_368, stream.start(), 16);
        layout.clear(MTU);
        assertTrue(segmenter.begin(incoming, 0, stream.headers() + 20_000));
        assertTrue(segmenter.fill(layout));
        for (int i = 1; i < layout.batch.count; i++) {
            int sealed = 16 + Keypair.paddedLength(layout.batch.length[i - 1], MTU) + 16;
            assertEquals(layout.batch.offset[i - 1] + sealed, layout.batch.offset[i]);
        }
    }

    @Test
    void inconsistentHeadersAreRefused() {
        InnerStream stream = new InnerStream(false, true, new byte[0], new byte[0]);
        int length = stream.headers() + 3_000;
        put(stream.superPacket(new byte[3_000]));
        assertTrue(accepts(1, 1_000, 20, 16, length));
        assertFalse(accepts(4, 1_000, 20, 16, length)); // it is not IPv6
        assertFalse(accepts(5, 1_000, 20, 16, length)); // nor is it UDP's checksum field
        assertFalse(accepts(3, 1_000, 20, 16, length)); // no such type
        assertFalse(accepts(1, 0, 20, 16, length));
        assertFalse(accepts(1, 1_000, 24, 16, length));
        assertFalse(accepts(1, 1_000, 20, 6, length));
        assertFalse(accepts(1, 1_000, 20, 16, 37));
        assertFalse(accepts(1, 1_000, 20, 16, 39));
        assertFalse(accepts(0, 0, 65_535, 65_535, length));
        assertFalse(accepts(0, 0, 0, 0, 0));
    }

    @Test
    void hostileHeadersHarmNothing() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 20_000; round++) {
            byte[] packet = new byte[random.nextInt(1, 200)];
            random.nextBytes(packet);
            packet[0] = (byte) (random.nextBoolean() ? 0x45 : 0x60);
            put(packet);
            int type = new int[] {0, 1, 4, 5}[random.nextInt(4)];
            int size = random.nextInt(1, 20);
            int start = random.nextInt(80);
            VnetHeader.writeGso(incoming, 0, type, 0, size, start, type == 5 ? 6 : 16);
            if (segmenter.begin(incoming, 0, packet.length)) {
                layout.clear(MTU);
                while (!segmenter.fill(layout)) {
                    assertTrue(layout.batch.count > 0, "seed " + seed);
                    layout.clear(MTU);
                }
            }
        }
    }

    private boolean accepts(int type, int size, int start, int field, int length) {
        VnetHeader.writeGso(incoming, 0, type, 0, size, start, field);
        return segmenter.begin(incoming, 0, length);
    }

    private List<byte[]> segment(byte[] packet, InnerStream stream, int size) {
        put(packet);
        int type = !stream.tcp ? 5 : stream.v6 ? 4 : 1;
        int ecn = (stream.flags & InnerHeader.CWR) != 0 ? VnetHeader.VIRTIO_NET_HDR_GSO_ECN : 0;
        VnetHeader.writeGso(
                incoming,
                0,
                type | ecn,
                stream.headers(),
                size,
                stream.start(),
                stream.tcp ? 16 : 6);
        assertTrue(segmenter.begin(incoming, 0, packet.length));
        List<byte[]> packets = new ArrayList<>();
        layout.clear(MTU);
        while (!segmenter.fill(layout)) {
            packets.addAll(taken());
            layout.clear(MTU);
        }
        packets.addAll(taken());
        return packets;
    }

    private List<byte[]> taken() {
        List<byte[]> packets = new ArrayList<>();
        for (int i = 0; i < layout.batch.count; i++) {
            packets.add(
                    layout.batch
                            .memory
                            .asSlice(layout.batch.offset[i], layout.batch.length[i])
                            .toArray(JAVA_BYTE));
        }
        return packets;
    }

    private void put(byte[] packet) {
        MemorySegment.copy(packet, 0, incoming, JAVA_BYTE, VnetHeader.LENGTH, packet.length);
    }
}
