// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import warren.bench.tunnel.Spread;
import warren.linux.namespace.NetworkNamespace;

/// TCP requests and responses of one byte, one at a time, like netperf's `TCP_RR` and `TCP_CRR`.
///
/// @param latency the median round trip on an open connection, in microseconds
/// @param connections per second, each with one request
record RequestResponse(double latency, double connections) {
    /// A closed connection keeps its source port and its conntrack entry for minutes. Many more
    /// would measure the search for a free port, or fill the conntrack table.
    private static final int CONNECTIONS_MAX = 2000;

    /// With one CPU, the order in which the scheduler runs the two ends and WireGuard's workers
    /// changes a round trip by up to 10%, unless the ends have real-time priority.
    private static final boolean ONE_CPU = Runtime.getRuntime().availableProcessors() == 1;

    /// @param client the client's network namespace
    /// @param server the server's network namespace, which has `address`
    /// @param time of each of the two measurements
    static RequestResponse measure(Path client, Path server, String address, Duration time) {
        // Both ends share a CPU. Waking another takes longer than the whole round trip, and would
        // happen in some turns only.
        return Pinned.await(Pinned.start(false, () -> run(client, server, address, time)));
    }

    private static RequestResponse run(Path client, Path server, String address, Duration time)
            throws IOException {
        if (ONE_CPU) {
            Pinned.useRealTimePriority();
        }
        try (NetworkNamespace from = NetworkNamespace.open(client);
                NetworkNamespace to = NetworkNamespace.open(server);
                ServerSocketChannel listener = to.run(ServerSocketChannel::open)) {
            listener.bind(new InetSocketAddress(address, 0));
            var target = (InetSocketAddress) listener.getLocalAddress();
            Thread.ofPlatform().daemon().start(() -> echo(listener));
            return from.run(
                    () -> new RequestResponse(latency(target, time), connections(target, time)));
        }
    }

    private static void echo(ServerSocketChannel listener) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(1);
        try {
            while (true) {
                try (SocketChannel connection = listener.accept()) {
                    while (connection.read(buffer.clear()) > 0) {
                        var _ = connection.write(buffer.flip());
                    }
                }
            }
        } catch (ClosedChannelException _) {
            // the measurement is over
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double latency(InetSocketAddress target, Duration time) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(1);
        List<Double> micros = new ArrayList<>();
        try (SocketChannel connection = SocketChannel.open(target)) {
            long start = System.nanoTime();
            do {
                long sent = System.nanoTime();
                exchange(connection, buffer);
                micros.add((System.nanoTime() - sent) / 1e3);
            } while (System.nanoTime() - start < time.toNanos());
        }
        return Objects.requireNonNull(Spread.of(micros)).median();
    }

    private static double connections(InetSocketAddress target, Duration time) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(1);
        long start = System.nanoTime();
        int count = 0;
        do {
            try (SocketChannel connection = SocketChannel.open(target)) {
                exchange(connection, buffer);
            }
            count++;
        } while (count < CONNECTIONS_MAX && System.nanoTime() - start < time.toNanos());
        return count * 1e9 / (System.nanoTime() - start);
    }

    private static void exchange(SocketChannel connection, ByteBuffer buffer) throws IOException {
        var _ = connection.write(buffer.clear());
        if (connection.read(buffer.clear()) < 0) {
            throw new IOException("the server closed the connection");
        }
    }
}
