// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import warren.lab.Resources;
import warren.linux.namespace.NetworkNamespace;

/// TCP and UDP servers that show which packets arrive, even if no reply reaches the sender.
final class Listeners implements AutoCloseable {
    /// How long packets get to arrive. A caller that expects an arrival retries.
    private static final Duration DELIVERY = Duration.ofMillis(500);

    private record Target(
            String name,
            List<InetSocketAddress> addresses,
            DatagramChannel udp,
            ServerSocketChannel tcp) {}

    private final List<Target> targets = new ArrayList<>();

    /// Listens on `port` in a namespace, which clients reach at `publicPort` of these addresses.
    void add(String name, Path netns, int port, int publicPort, List<String> addresses)
            throws IOException {
        var any = new InetSocketAddress(port);
        try (NetworkNamespace inside = NetworkNamespace.open(netns)) {
            DatagramChannel udp = inside.run(() -> DatagramChannel.open().bind(any));
            ServerSocketChannel tcp = inside.run(() -> ServerSocketChannel.open().bind(any));
            udp.configureBlocking(false);
            tcp.configureBlocking(false);
            targets.add(
                    new Target(
                            name,
                            addresses.stream()
                                    .map(
                                            it ->
                                                    new InetSocketAddress(
                                                            InetAddress.ofLiteral(it), publicPort))
                                    .toList(),
                            udp,
                            tcp));
        }
    }

    /// The servers that a datagram or a connection from this source address reaches.
    Set<String> reachedFrom(Path netns, String source) throws IOException {
        var from = new InetSocketAddress(InetAddress.ofLiteral(source), 0);
        List<AutoCloseable> clients = new ArrayList<>();
        try (NetworkNamespace inside = NetworkNamespace.open(netns)) {
            var _ = arrivals();
            for (Target target : targets) {
                for (InetSocketAddress to : target.addresses) {
                    if (to.getAddress().getClass() == from.getAddress().getClass()) {
                        DatagramChannel udp = inside.run(DatagramChannel::open);
                        SocketChannel tcp = inside.run(SocketChannel::open);
                        clients.addAll(List.of(udp, tcp));
                        udp.bind(from).send(ByteBuffer.allocate(1), to);
                        tcp.bind(from).configureBlocking(false);
                        tcp.connect(to);
                    }
                }
            }
            LockSupport.parkNanos(DELIVERY.toNanos());
            return arrivals();
        } finally {
            Resources.closeAll(clients);
        }
    }

    private Set<String> arrivals() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Target target : targets) {
            while (target.udp.receive(ByteBuffer.allocate(1)) != null) {
                names.add(target.name);
            }
            for (var it = target.tcp.accept(); it != null; it = target.tcp.accept()) {
                it.close();
                names.add(target.name);
            }
        }
        return names;
    }

    @Override
    public void close() throws IOException {
        for (Target target : targets) {
            target.udp.close();
            target.tcp.close();
        }
    }
}
