// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.Flushable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Carries datagrams over one connection, in both directions. Each message starts with the count of
/// bytes received, for the peer's [SendWindow].
///
/// The caller's thread receives, and a thread of its own sends, so a slow peer delays no other
/// connection.
final class DatagramStream implements Closeable {
    /// Consumes the datagrams of each received message. A receiver may buffer datagrams until it is
    /// flushed, which happens before the stream waits for more input.
    interface Receiver extends Flushable {
        /// @return false if the datagrams are malformed
        boolean receive(ByteBuffer datagrams) throws IOException;
    }

    /// An acknowledgement without datagrams waits this long after the previous message, so that a
    /// reply can carry it.
    private static final long ACK_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /// The most messages that are written together.
    private static final int BATCH = 8;

    /// nginx closes a connection that is idle for a minute.
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(20);

    static final long IDLE_NANOS = 3 * HEARTBEAT_NANOS;

    /// The connection counts as dead if the peer acknowledges none of the outstanding bytes for
    /// this long. By then, reconnecting is faster than waiting for TCP's exponential backoff.
    static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final WebSocketConnection connection;
    private final BatchingSocket socket;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition due = lock.newCondition();

    @GuardedBy("lock")
    private final SendWindow window = new SendWindow();

    @GuardedBy("lock")
    private final SendQueue queue = new SendQueue(window);

    /// The total bytes of datagrams received, including their headers. The count wraps around.
    @GuardedBy("lock")
    private int received;

    @GuardedBy("lock")
    private int acknowledged;

    /// When the last message was sent. The first one is due at once.
    @GuardedBy("lock")
    private long sentNanos = System.nanoTime() - HEARTBEAT_NANOS;

    /// Whether the sending thread sleeps until the next heartbeat.
    @GuardedBy("lock")
    private boolean idle;

    @GuardedBy("lock")
    private boolean closed;

    private volatile long heardNanos = System.nanoTime();
    private volatile long authenticatedNanos = System.nanoTime();
    private volatile boolean authenticated;

    DatagramStream(WebSocketConnection connection, BatchingSocket socket) {
        this.connection = connection;
        this.socket = socket;
    }

    /// Queues datagrams of `size` bytes, of which the last may be shorter. Never waits for the
    /// peer.
    void send(int channel, MemorySegment memory, int offset, int length, int size, long nowNanos) {
        if (length > 0 && memory.get(ValueLayout.JAVA_BYTE, offset) != Datagrams.COOKIE_REPLY) {
            authenticatedNanos = nowNanos;
            authenticated = true;
        }
        lock.lock();
        try {
            for (int at = 0; at < length; at += size) {
                queue.add(channel, memory, offset + at, Math.min(size, length - at), nowNanos);
            }
            if (window.room() > 0) {
                due.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Whether this node has sent the peer any datagram other than a WireGuard cookie reply. That
    /// shows that the peer is a member, because the local tunnel, relay and agent reply only to
    /// members.
    boolean isAuthenticated() {
        return authenticated;
    }

    /// The time since this node last sent the peer a datagram other than a cookie reply, or since
    /// the connection was opened if it has sent none.
    long unauthenticatedNanos(long nowNanos) {
        return nowNanos - authenticatedNanos;
    }

    /// Whether the peer has stopped sending messages or acknowledging data. As a side effect, drops
    /// expired packets from the send queue.
    boolean isDead(long nowNanos) {
        lock.lock();
        try {
            queue.dropOld(nowNanos);
            return nowNanos - heardNanos > IDLE_NANOS
                    || window.stalledNanos(nowNanos) > STALL_NANOS;
        } finally {
            lock.unlock();
        }
    }

    /// Runs until the connection ends, and closes it.
    void run(Receiver receiver) throws IOException {
        socket.beforeRead(receiver);
        try (this;
                Closeable _ = receiver::flush) {
            Thread.ofPlatform().name("websocket-send").daemon().start(this::sendAll);
            for (ByteBuffer message; (message = connection.receive()) != null; ) {
                if (message.remaining() < Integer.BYTES
                        || !account(message.getInt(), message.remaining())
                        || !receiver.receive(message)) {
                    throw new ProtocolException("malformed message");
                }
            }
        }
    }

    private boolean account(int peerReceived, int length) {
        long nowNanos = System.nanoTime();
        heardNanos = nowNanos;
        lock.lock();
        try {
            received += length;
            boolean valid = window.acknowledge(peerReceived, nowNanos);
            if ((idle && length > 0) || canSend()) {
                due.signal();
            }
            return valid;
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private boolean canSend() {
        return !queue.isEmpty() && window.room() > 0;
    }

    private void sendAll() {
        ByteBuffer message = ByteBuffer.allocate(WebSocketConnection.MAX_MESSAGE);
        try (this) {
            while (awaitDue()) {
                boolean more = true;
                for (int count = 1; more; count++) {
                    more = fill(message.clear()) && count < BATCH;
                    socket.cork(more);
                    connection.send(message.flip());
                }
            }
        } catch (IOException _) {
            // The receiving thread fails too, and reports it.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns false once the stream is closed.
    private boolean awaitDue() throws InterruptedException {
        lock.lock();
        try {
            while (!closed && !canSend()) {
                long quietNanos = System.nanoTime() - sentNanos;
                idle = quietNanos >= ACK_DELAY_NANOS;
                if (idle && (received != acknowledged || quietNanos >= HEARTBEAT_NANOS)) {
                    break;
                }
                long _ = due.awaitNanos((idle ? HEARTBEAT_NANOS : ACK_DELAY_NANOS) - quietNanos);
            }
            idle = false;
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether another message could follow at once.
    private boolean fill(ByteBuffer message) {
        lock.lock();
        try {
            long nowNanos = System.nanoTime();
            message.putInt(received);
            queue.drainTo(message, nowNanos);
            acknowledged = received;
            sentNanos = nowNanos;
            return canSend();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            closed = true;
            due.signal();
        } finally {
            lock.unlock();
        }
        socket.close();
    }
}
