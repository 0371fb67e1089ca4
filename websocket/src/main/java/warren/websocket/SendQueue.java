// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;

/// The datagrams waiting to be sent on one connection. The queue drops the oldest datagrams rather
/// than delay new ones. The caller passes in the current time. Not thread-safe.
///
/// There are three priority classes: `control` (probes and handshakes), `small` and `bulk`. Gossip
/// is encrypted and cannot be recognized, so `small` holds every packet that is short enough to be
/// gossip. Under load, each class leaves half of its bandwidth to the lower-priority classes.
final class SendQueue {
    static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The maximum age of `control` and `small` packets. A lost probe or gossip datagram looks like
    /// a failure, so these packets stay queued long enough to outlast a TCP retransmission, unless
    /// their class holds more than [#URGENT_CAPACITY] packets.
    static final long MAX_URGENT_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The longest gossip datagram with its IPv6, UDP and WireGuard headers and padding.
    static final int MAX_GOSSIP = 1184;

    static final int CAPACITY = 1024;

    /// How many short packets may be older than [#MAX_AGE_NANOS].
    static final int URGENT_CAPACITY = 32;

    private static final class Packet {
        final byte[] bytes = new byte[Datagrams.MAX_LENGTH];
        int length;
        int channel;
        long queuedNanos;
    }

    /// A pool of unused packets. All connections share it, so that memory use depends on the total
    /// traffic rather than on each connection's peak.
    private static final ArrayBlockingQueue<Packet> FREE = new ArrayBlockingQueue<>(4 * CAPACITY);

    private final ArrayDeque<Packet> control = new ArrayDeque<>();
    private final ArrayDeque<Packet> small = new ArrayDeque<>();
    private final ArrayDeque<Packet> bulk = new ArrayDeque<>();
    private final List<ArrayDeque<Packet>> classes = List.of(control, small, bulk);

    /// For each class, the bytes it has sent while a lower-priority class was waiting, minus the
    /// bytes that the lower-priority classes have sent. A class yields when it leads by more than
    /// one full message.
    private final int[] lead = new int[classes.size()];

    private final SendWindow window;

    /// @param window limits what the queue sends, and tells it the round trip
    SendQueue(SendWindow window) {
        this.window = window;
    }

    boolean isEmpty() {
        return control.isEmpty() && small.isEmpty() && bulk.isEmpty();
    }

    /// Ignores a datagram that is empty or too long.
    void add(int channel, MemorySegment memory, int offset, int length, long nowNanos) {
        if (length == 0 || length > Datagrams.MAX_LENGTH) {
            return;
        }
        ArrayDeque<Packet> queue = control;
        if (memory.get(JAVA_BYTE, offset) == Datagrams.TRANSPORT) {
            queue = length <= MAX_GOSSIP ? small : bulk;
        }
        Packet packet = queue.size() == CAPACITY ? queue.remove() : FREE.poll();
        packet = packet == null ? new Packet() : packet;
        MemorySegment.copy(memory, JAVA_BYTE, offset, packet.bytes, 0, length);
        packet.length = length;
        packet.channel = channel;
        packet.queuedNanos = nowNanos;
        queue.add(packet);
    }

    /// A full window takes a round trip to open, and the sending thread needs a moment more to
    /// wake. So packets may wait a quarter longer than [SendWindow#roundTripNanos]. On a slow path,
    /// the end of every burst would otherwise be lost.
    void dropOld(long nowNanos) {
        long waitNanos = window.roundTripNanos(nowNanos) * 5 / 4;
        dropOld(control, URGENT_CAPACITY, waitNanos, nowNanos);
        dropOld(small, URGENT_CAPACITY, waitNanos, nowNanos);
        dropOld(bulk, 0, waitNanos, nowNanos);
    }

    private static void dropOld(
            ArrayDeque<Packet> queue, int spared, long waitNanos, long nowNanos) {
        while (!queue.isEmpty()
                && nowNanos - queue.element().queuedNanos
                        > maxAgeNanos(queue.size() <= spared, waitNanos)) {
            boolean _ = FREE.offer(queue.remove());
        }
    }

    private static long maxAgeNanos(boolean urgent, long waitNanos) {
        return Math.max(urgent ? MAX_URGENT_AGE_NANOS : MAX_AGE_NANOS, waitNanos);
    }

    /// Drops expired datagrams, and moves others to a message until the window or the message is
    /// full. The moved bytes count as sent.
    void drainTo(ByteBuffer message, long nowNanos) {
        dropOld(nowNanos);
        int start = message.position();
        while (!isEmpty() && message.position() - start < window.room()) {
            int next = nextClass();
            ArrayDeque<Packet> queue = classes.get(next);
            if (message.remaining() < Datagrams.HEADER + queue.element().length) {
                break;
            }
            Packet packet = queue.remove();
            Datagrams.write(message, packet.channel, packet.bytes, packet.length);
            lead[next] = hasLater(next) ? lead[next] + packet.length : 0;
            for (int earlier = 0; earlier < next; earlier++) {
                lead[earlier] = Math.max(0, lead[earlier] - packet.length);
            }
            boolean _ = FREE.offer(packet);
        }
        window.sent(message.position() - start, nowNanos);
    }

    private int nextClass() {
        int next = 0;
        while (classes.get(next).isEmpty()
                || (lead[next] > WebSocketConnection.MAX_MESSAGE && hasLater(next))) {
            next++;
        }
        return next;
    }

    private boolean hasLater(int index) {
        return (index < 1 && !small.isEmpty()) || (index < 2 && !bulk.isEmpty());
    }
}
