// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// The thread that runs all simulated members. Only [#post] and [#call] are thread-safe.
///
/// A storm of rumours among a thousand members can need more than one core. The members' clock then
/// runs slower than real time, so that they do not mistake their own backlog for failures. Sockets
/// are served first, so the real node still gets its replies at once.
final class EventLoop {
    /// How long scheduled events may run before the sockets are served again. If serving them
    /// took longer, the events get as long, so that a flood of packets cannot stop the clock.
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// The backlog beyond which the clock falls behind for good.
    private static final long MAX_BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    /// A UDP socket that the loop reads.
    record Socket(DatagramChannel channel) {
        /// A datagram that cannot be sent is lost, as when there is no route yet.
        void send(Endpoint to, byte[] payload) {
            try {
                var address = new InetSocketAddress(to.address().toInetAddress(), to.port());
                int _ = channel.send(ByteBuffer.wrap(payload), address);
            } catch (IOException _) {
                // the protocols repeat what matters
            }
        }
    }

    private final Selector selector = Selector.open();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(65_535);
    private long scheduled;
    private long nowNanos;
    private long startNanos;
    private long lagNanos;

    EventLoop() throws IOException {}

    /// The members' clock, which starts at 0.
    long now() {
        return nowNanos;
    }

    /// How far the members' clock has fallen behind real time in total.
    long lagNanos() {
        return lagNanos;
    }

    void at(long atNanos, Runnable action) {
        events.add(new Event(atNanos, scheduled++, action));
    }

    void after(long delayNanos, Runnable action) {
        at(nowNanos + delayNanos, action);
    }

    void post(Runnable action) {
        posted.add(action);
        selector.wakeup();
    }

    /// Runs `work` on the loop and waits for its result. Not for the loop's own thread.
    <T> T call(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, this::post).join();
    }

    Socket listen(Endpoint at, BiConsumer<Endpoint, byte[]> receiver) throws IOException {
        var family =
                at.address().isV4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
        DatagramChannel channel = DatagramChannel.open(family);
        channel.bind(new InetSocketAddress(at.address().toInetAddress(), at.port()));
        Runnable reader = () -> receive(channel, receiver);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, reader);
        return new Socket(channel);
    }

    private void receive(DatagramChannel channel, BiConsumer<Endpoint, byte[]> receiver) {
        try {
            while (channel.receive(buffer.clear()) instanceof InetSocketAddress from) {
                receiver.accept(
                        Endpoint.of(IpAddress.of(from.getAddress()), from.getPort()),
                        Arrays.copyOf(buffer.array(), buffer.position()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Never returns.
    void run() throws IOException {
        startNanos = System.nanoTime();
        long sliceNanos = SLICE_NANOS;
        while (true) {
            long waitMillis = runDueEvents(sliceNanos);
            if (waitMillis == 0 || !posted.isEmpty()) {
                selector.selectNow();
            } else {
                selector.select(waitMillis);
            }
            long servedNanos = System.nanoTime();
            Event next = events.peek();
            long limit = next == null ? Long.MAX_VALUE : next.atNanos;
            nowNanos = Math.max(nowNanos, Math.min(limit, targetNanos()));
            selector.selectedKeys().forEach(key -> ((Runnable) key.attachment()).run());
            selector.selectedKeys().clear();
            for (Runnable action = posted.poll(); action != null; action = posted.poll()) {
                action.run();
            }
            sliceNanos = Math.max(SLICE_NANOS, System.nanoTime() - servedNanos);
        }
    }

    private long targetNanos() {
        return System.nanoTime() - startNanos - lagNanos;
    }

    /// Returns the milliseconds until the next event; 0 if one is due.
    private long runDueEvents(long sliceNanos) {
        long target = targetNanos();
        Event next = events.peek();
        while (next != null && next.atNanos <= target) {
            if (targetNanos() - target > sliceNanos) {
                lagNanos += Math.max(0, targetNanos() - nowNanos - MAX_BACKLOG_NANOS);
                return 0;
            }
            events.remove();
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.action.run();
            next = events.peek();
        }
        return next == null ? 1000 : 1 + TimeUnit.NANOSECONDS.toMillis(next.atNanos - target);
    }
}
