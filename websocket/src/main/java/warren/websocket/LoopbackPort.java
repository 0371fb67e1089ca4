// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.UdpPort;
import warren.linux.udp.UdpSocket;

/// The UDP socket between all [DatagramStream]s and this node's tunnel and relay. It sends only to
/// 127.0.0.1, and ignores datagrams from other ports than those of a stream's routes, except for
/// probes from the [ProbePorts]. Thread-safe.
final class LoopbackPort implements Closeable {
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
    private volatile @Nullable ProcessSettings settings;

    private LoopbackPort(UdpPort port) throws ErrnoException {
        this.port = port;
        this.socket = port.v4();
        this.stop = EventFd.open();
    }

    static LoopbackPort open(int number) throws IOException {
        UdpPort port = UdpPort.openLoopback(number);
        var _ = port.receiveOffload(); // without it everything is only slower
        port.requestBuffers(BUFFER_BYTES);
        return new LoopbackPort(port);
    }

    int number() {
        return port.port();
    }

    /// Applies to running streams too, because a restarted agent has new [ProbePorts].
    void update(ProcessSettings next) {
        settings = next;
    }

    /// The local port for a datagram that has arrived on a route.
    int destinationPort(Route route, MemorySegment memory, int offset, int length) {
        ProcessSettings now = settings;
        return now != null && now.probes().isProbe(memory, offset, length)
                ? now.probePort(route.port())
                : route.port();
    }

    /// The port of the route to which a local datagram belongs.
    private int routePort(ReceiveBatch batch, int slot) {
        ProcessSettings now = settings;
        int source = batch.sourcePort(slot);
        return now != null
                        && now.probes()
                                .isProbe(batch.memory(), batch.offset(slot), batch.length(slot))
                ? now.sharedPort(source)
                : source;
    }

    UdpSocket socket() {
        return socket;
    }

    /// Runs a stream until its connection closes or the thread is interrupted. If an earlier stream
    /// has the same routes, the new stream takes them over.
    ///
    /// @param admit called for each received datagram. If it returns false, the whole run that
    ///     contains the datagram is dropped (see [RunReader])
    void serve(DatagramStream stream, Route tunnel, Route relay, BooleanSupplier admit)
            throws IOException {
        synchronized (targets) {
            targets.put(tunnel.key(), new Target(stream, Datagrams.TUNNEL));
            targets.put(relay.key(), new Target(stream, Datagrams.RELAY));
            table = new Table(targets);
        }
        try {
            Delivery.run(stream, this, tunnel, relay, admit);
        } finally {
            synchronized (targets) {
                targets.values().removeIf(it -> it.stream == stream);
                table = new Table(targets);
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
            long key = Route.key(batch.localLow(slot), routePort(batch, slot));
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

    /// Call it after [#run] has returned and all streams have ended.
    @Override
    public void close() {
        port.close();
        stop.close();
    }
}
