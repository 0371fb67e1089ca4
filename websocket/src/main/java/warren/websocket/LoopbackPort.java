// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.linux.udp.UdpPort;
import warren.linux.udp.UdpSocket;

/// The UDP socket between all [DatagramStream]s and this node's tunnel and relay. It sends only to
/// 127.0.0.1, and ignores datagrams from other ports than those of a stream's routes. Thread-safe.
final class LoopbackPort implements Closeable {
    private static final int LOCALHOST = 0x7f000001;
    private static final int MESSAGES = 16;
    private static final int BUFFER_BYTES = 4 << 20;

    /// Where one channel of a stream ends on this node.
    ///
    /// @param address the [Loopback] address that stands for the other end
    /// @param port of the tunnel or the relay
    record Route(int address, int port) {
        long key() {
            return key(address, port);
        }

        static long key(long address, int port) {
            return (address & 0xffffffffL) << 16 | port;
        }
    }

    private record Target(DatagramStream stream, int channel) {}

    /// A copy of the targets that is searched without allocating.
    private static final class Table {
        final long[] keys;
        final Target[] targets;

        Table(Map<Long, Target> sorted) {
            keys = sorted.keySet().stream().mapToLong(Long::longValue).toArray();
            targets = sorted.values().toArray(Target[]::new);
        }
    }

    private final UdpPort port;
    private final UdpSocket socket;
    private final EventFd stop;
    private final Map<Long, Target> targets = new TreeMap<>();
    private volatile Table table = new Table(targets);
    private volatile boolean stopped;

    private LoopbackPort(UdpPort port) throws ErrnoException {
        this.port = port;
        this.socket = port.v4();
        this.stop = EventFd.open();
    }

    static LoopbackPort open(int number) throws IOException {
        UdpPort port = UdpPort.openLoopback(number);
        var _ = port.receiveOffload(); // without it everything is only slower
        var _ = port.v4().receiveBuffer(BUFFER_BYTES);
        var _ = port.v4().sendBuffer(BUFFER_BYTES);
        return new LoopbackPort(port);
    }

    int number() {
        return port.port();
    }

    /// Runs a stream until its connection ends or the thread is interrupted. It takes over the
    /// routes of an earlier one.
    ///
    /// @param admit is asked for each received datagram; a refusal drops its whole run
    void serve(DatagramStream stream, Route tunnel, Route relay, BooleanSupplier admit)
            throws IOException {
        synchronized (targets) {
            targets.put(tunnel.key(), new Target(stream, Datagrams.TUNNEL));
            targets.put(relay.key(), new Target(stream, Datagrams.RELAY));
            table = new Table(targets);
        }
        // Waking a virtual thread takes two more context switches, so it only waits here.
        FutureTask<Boolean> receiving =
                new FutureTask<>(
                        () -> {
                            try (Arena arena = Arena.ofConfined()) {
                                stream.run(new Delivery(arena, tunnel, relay, admit));
                                return true;
                            }
                        });
        try (stream) {
            Thread.ofPlatform().name("websocket-receive").daemon().start(receiving);
            boolean _ = receiving.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            synchronized (targets) {
                targets.values().removeIf(it -> it.stream == stream);
                table = new Table(targets);
            }
        }
    }

    /// Sends the datagrams of one stream. What the socket does not take at once is dropped.
    private final class Delivery implements DatagramStream.Receiver, RunReader.Sink {
        private final Arena arena;
        private final SendBatch batch;
        private final Route tunnel;
        private final Route relay;
        private final BooleanSupplier admit;
        private MemorySegment memory;
        private RunReader runs;

        Delivery(Arena arena, Route tunnel, Route relay, BooleanSupplier admit) {
            this.arena = arena;
            this.memory = arena.allocate(WebSocketConnection.MAX_MESSAGE);
            this.runs = new RunReader(memory, this);
            this.batch = new SendBatch(arena, MESSAGES);
            this.tunnel = tunnel;
            this.relay = relay;
            this.admit = admit;
        }

        @Override
        public boolean receive(ByteBuffer datagrams) throws IOException {
            if (datagrams.remaining() > runs.room()) {
                flush();
                if (memory.byteSize() < BatchingSocket.MAX_READ) { // only for bulk traffic
                    memory = arena.allocate(BatchingSocket.MAX_READ + memory.byteSize());
                    runs = new RunReader(memory, this);
                }
            }
            return runs.read(datagrams, batch.segmentationWorks() ? SendBatch.SEGMENTS_MAX : 1);
        }

        @Override
        public void flush() throws IOException {
            runs.finish();
            send();
        }

        @Override
        public void accept(int channel, int offset, int length, int size) throws IOException {
            for (int at = 0; at < length; at += size) {
                if (!admit.getAsBoolean()) {
                    return;
                }
            }
            if (batch.room() == 0) {
                send();
            }
            Route route = channel == Datagrams.TUNNEL ? tunnel : relay;
            int slot = batch.add(memory, offset, length);
            batch.destination(slot, Integer.SIZE, 0, LOCALHOST, route.port);
            batch.source(slot, 0, route.address, 0);
            if (length > size) {
                batch.segment(slot, size);
            }
        }

        private void send() throws IOException {
            if (batch.count() > 0) {
                boolean _ = socket.send(batch);
                batch.clear();
            }
        }
    }

    /// Hands datagrams to their streams until [#stop]. Call it on a platform thread.
    void run() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            ReceiveBatch batch = new ReceiveBatch(arena, MESSAGES, 65535, 0);
            Poll poll = new Poll(arena, 2);
            poll.add(socket.fd(), Poll.READ);
            poll.add(stop.fd(), Poll.READ);
            while (!stopped) {
                int _ = poll.await(-1);
                dispatch(batch, socket.receive(batch));
            }
        }
    }

    private void dispatch(ReceiveBatch batch, int count) {
        Table now = table;
        long nowNanos = System.nanoTime();
        for (int slot = 0; slot < count; slot++) {
            long key = Route.key(batch.localLow(slot), batch.sourcePort(slot));
            int found = Arrays.binarySearch(now.keys, key);
            if (found >= 0) {
                Target target = now.targets[found];
                target.stream.send(
                        target.channel,
                        batch.memory(),
                        batch.offset(slot),
                        batch.length(slot),
                        batch.segmentSize(slot),
                        nowNanos);
            }
        }
    }

    void stop() {
        stopped = true;
        stop.signal();
    }

    /// Call it after [#run] has returned.
    @Override
    public void close() {
        port.close();
        stop.close();
    }
}
