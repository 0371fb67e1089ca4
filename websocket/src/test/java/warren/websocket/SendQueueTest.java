// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SendQueueTest {
    private static final long MILLI = 1_000_000;

    private final SendQueue queue = new SendQueue();

    private void add(int type, int length, int label, long nowNanos) {
        byte[] bytes = ByteBuffer.allocate(length).put((byte) type).putInt(label).array();
        queue.add(Datagrams.TUNNEL, MemorySegment.ofArray(bytes), 0, length, nowNanos);
    }

    private List<Integer> drain() {
        ByteBuffer message = ByteBuffer.allocate(8 << 20);
        queue.drainTo(message, Integer.MAX_VALUE);
        List<Integer> labels = new ArrayList<>();
        for (int at = 0; at < message.position(); at += Datagrams.HEADER + message.getShort(at)) {
            labels.add(message.getInt(at + 3));
        }
        return labels;
    }

    @Test
    void probesGoFirstAndThenGossip() {
        add(Datagrams.TRANSPORT, 1312, 3, 0);
        add(Datagrams.TRANSPORT, SendQueue.MAX_GOSSIP, 2, 0);
        add('w', 60, 1, 0);
        assertEquals(List.of(1, 2, 3), drain());
    }

    @Test
    void oldBulkIsDroppedBeforeOldGossip() {
        add(Datagrams.TRANSPORT, 100, 0, 0);
        add(Datagrams.TRANSPORT, 100, 1, 500 * MILLI);
        add(Datagrams.TRANSPORT, 1312, 2, 999 * MILLI);
        add(Datagrams.TRANSPORT, 1312, 3, 1001 * MILLI);
        queue.dropOld(0, 1100 * MILLI);
        assertEquals(List.of(1, 3), drain());
    }

    @Test
    void onASlowPathABurstWaitsForTheWindow() {
        add(Datagrams.TRANSPORT, 1312, 0, 0);
        add(Datagrams.TRANSPORT, 1312, 1, 200 * MILLI);
        queue.dropOld(1100 * MILLI, 1200 * MILLI);
        assertEquals(List.of(1), drain());
    }

    @Test
    void aFullQueueKeepsTheNewest() {
        IntStream.range(0, SendQueue.CAPACITY + 5)
                .forEach(i -> add(Datagrams.TRANSPORT, 1312, i, 0));
        assertEquals(IntStream.range(5, SendQueue.CAPACITY + 5).boxed().toList(), drain());
    }

    @Test
    void aFloodOfShortPacketsDoesNotStarveLongOnes() {
        IntStream.range(0, 1000).forEach(_ -> add(Datagrams.TRANSPORT, 1000, 0, 0));
        add(Datagrams.TRANSPORT, 1312, 1, 0);
        assertTrue(drain().indexOf(1) < 20);
    }
}
