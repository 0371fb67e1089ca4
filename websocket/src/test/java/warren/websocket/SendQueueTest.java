// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SendQueueTest {
    private static final long MILLI = 1_000_000;
    private static final List<Integer> BURST = IntStream.range(0, 40).boxed().toList();

    private final SendWindow window = new SendWindow();
    private final SendQueue queue = new SendQueue(window);
    private int sentBytes;

    private void add(int type, int length, int label, long nowNanos) {
        byte[] bytes = ByteBuffer.allocate(length).put((byte) type).putInt(label).array();
        queue.add(Datagrams.TUNNEL, MemorySegment.ofArray(bytes), 0, length, nowNanos);
    }

    /// Returns the labels of the packets that the window admits.
    private List<Integer> send(long nowNanos) {
        List<Integer> labels = new ArrayList<>();
        while (!queue.isEmpty() && window.room() > 0) {
            ByteBuffer message = ByteBuffer.allocate(WebSocketConnection.MAX_MESSAGE);
            queue.drainTo(message, nowNanos);
            sentBytes += message.position();
            for (int at = 0;
                    at < message.position();
                    at += Datagrams.HEADER + message.getShort(at)) {
                labels.add(message.getInt(at + 3));
            }
        }
        return labels;
    }

    private void acknowledgeAll(long nowNanos) {
        assertTrue(window.acknowledge(sentBytes, nowNanos));
    }

    /// Empties the queue on a path without delay.
    private List<Integer> drain(long nowNanos) {
        List<Integer> labels = new ArrayList<>();
        while (!queue.isEmpty()) {
            labels.addAll(send(nowNanos));
            acknowledgeAll(nowNanos);
        }
        return labels;
    }

    /// Measures the round trip, and then queues more packets than the window admits at time 0.
    private void queueBurst(long roundTripNanos) {
        add(Datagrams.TRANSPORT, 100, -1, -roundTripNanos);
        assertEquals(List.of(-1), send(-roundTripNanos));
        acknowledgeAll(0);
        BURST.forEach(label -> add(Datagrams.TRANSPORT, 1312, label, 0));
    }

    @Test
    void probesGoFirstAndThenGossip() {
        add(Datagrams.TRANSPORT, 1312, 3, 0);
        add(Datagrams.TRANSPORT, SendQueue.MAX_GOSSIP, 2, 0);
        add('w', 60, 1, 0);
        assertEquals(List.of(1, 2, 3), drain(0));
    }

    @Test
    void oldBulkIsDroppedBeforeOldGossip() {
        add(Datagrams.TRANSPORT, 100, 0, 0);
        add(Datagrams.TRANSPORT, 100, 1, 500 * MILLI);
        add(Datagrams.TRANSPORT, 1312, 2, 999 * MILLI);
        add(Datagrams.TRANSPORT, 1312, 3, 1001 * MILLI);
        assertEquals(List.of(1, 3), drain(1100 * MILLI));
    }

    /// The sending thread wakes 2 ms after each event. A later acknowledgement is a pause of TCP.
    @ParameterizedTest
    @CsvSource({"20, 20", "99, 99", "150, 150", "150, 450", "2000, 2000", "2000, 6000"})
    void theEndOfABurstWaitsForTheWindow(long roundTripMillis, long acknowledgedAfterMillis) {
        queueBurst(roundTripMillis * MILLI);
        long nowNanos = 2 * MILLI;
        List<Integer> labels = send(nowNanos);
        assertFalse(queue.isEmpty());

        nowNanos += acknowledgedAfterMillis * MILLI;
        queue.dropOld(nowNanos);
        acknowledgeAll(nowNanos);
        labels.addAll(send(nowNanos + 2 * MILLI));

        assertEquals(BURST, labels);
    }

    @ParameterizedTest
    @CsvSource({"1, 101", "150, 600", "2000, 8000"})
    void theEndOfABurstExpiresInAnOutage(long roundTripMillis, long outageMillis) {
        queueBurst(roundTripMillis * MILLI);
        assertFalse(send(0).isEmpty());
        assertFalse(queue.isEmpty());

        queue.dropOld(outageMillis * MILLI);

        assertTrue(queue.isEmpty());
    }

    @Test
    void aFullQueueKeepsTheNewest() {
        IntStream.range(0, SendQueue.CAPACITY + 5)
                .forEach(i -> add(Datagrams.TRANSPORT, 1312, i, 0));
        assertEquals(IntStream.range(5, SendQueue.CAPACITY + 5).boxed().toList(), drain(0));
    }

    @Test
    void aFloodOfShortPacketsDoesNotStarveLongOnes() {
        IntStream.range(0, 1000).forEach(_ -> add(Datagrams.TRANSPORT, 1000, 0, 0));
        add(Datagrams.TRANSPORT, 1312, 1, 0);
        assertTrue(drain(0).indexOf(1) < 20);
    }
}
