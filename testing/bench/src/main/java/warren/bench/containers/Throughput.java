// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import warren.lab.LabException;
import warren.linux.namespace.NetworkNamespace;

/// One short TCP stream, with each end on its own CPU.
final class Throughput {
    private static final int BUFFER = 1 << 17;

    private Throughput() {}

    /// @param client the sender's network namespace
    /// @param server the receiver's, which has `address`
    /// @return Gbit/s, until the receiver has read everything
    static double measure(Path client, Path server, String address, Duration time) {
        try (NetworkNamespace from = NetworkNamespace.open(client);
                NetworkNamespace to = NetworkNamespace.open(server);
                ServerSocketChannel listener = to.run(ServerSocketChannel::open);
                SocketChannel sender = from.run(SocketChannel::open)) {
            listener.bind(new InetSocketAddress(address, 0));
            var _ = sender.connect(listener.getLocalAddress());
            Future<Long> received = Pinned.start(true, () -> receive(listener));
            var _ = sender.read(ByteBuffer.allocate(1)); // the receiver is ready
            long nanos = Pinned.await(Pinned.start(false, () -> send(sender, time)));
            return 8.0 * Pinned.await(received) / nanos;
        } catch (IOException e) {
            throw new LabException("stream to " + address + ": " + e.getMessage(), e);
        }
    }

    private static long receive(ServerSocketChannel listener) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
        long total = 0;
        try (SocketChannel connection = listener.accept()) {
            var _ = connection.write(ByteBuffer.allocate(1));
            for (int read = 0; read >= 0; read = connection.read(buffer.clear())) {
                total += read;
            }
        }
        return total;
    }

    private static long send(SocketChannel connection, Duration time) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
        long start = System.nanoTime();
        while (System.nanoTime() - start < time.toNanos()) {
            var _ = connection.write(buffer.clear());
        }
        var _ = connection.shutdownOutput().read(buffer.clear());
        return System.nanoTime() - start;
    }
}
