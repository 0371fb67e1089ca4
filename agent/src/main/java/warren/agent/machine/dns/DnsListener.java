// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import warren.net.IpAddress;

/// Serves DNS on one address and port, over UDP and TCP. Queries over the [Quota] are dropped, and
/// clients retry them. Thread-safe.
final class DnsListener implements Closeable {
    private static final Logger LOG = System.getLogger(DnsListener.class.getName());

    private static final int MAX_QUERY = 1232;
    private static final int MAX_CONNECTIONS = 128;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /// What all listeners of a node share.
    record Shared(SocketPoller poller, DnsHandler handler, Quota queries, Quota connections) {
        /// A container may have as many concurrent queries as Docker's resolver allows.
        Shared(SocketPoller poller, DnsHandler handler) {
            this(poller, handler, new Quota(1024, 8192), new Quota(MAX_CONNECTIONS, 1024));
        }
    }

    private final Shared shared;
    private final Function<InetAddress, List<IpAddress>> clients;
    private final Upstream upstream;
    private final DatagramChannel udp;
    private final ServerSocketChannel tcp;
    private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();

    /// Listens in the calling thread's network namespace, and starts no thread.
    ///
    /// @param clients identifies the client behind a source address, with at least one address
    static DnsListener open(
            Shared shared,
            InetSocketAddress address,
            Function<InetAddress, List<IpAddress>> clients,
            Upstream upstream)
            throws IOException {
        DnsListener listener = new DnsListener(shared, clients, upstream);
        try {
            listener.udp.bind(address);
            listener.tcp.bind(address, MAX_CONNECTIONS);
            shared.poller.register(listener.udp, listener::receive);
            shared.poller.register(listener.tcp, _ -> listener.accept());
            return listener;
        } catch (IOException e) {
            listener.close();
            String local = address.getHostString() + " port " + address.getPort();
            throw new IOException("cannot listen on " + local + ": " + e.getMessage(), e);
        }
    }

    private DnsListener(
            Shared shared, Function<InetAddress, List<IpAddress>> clients, Upstream upstream)
            throws IOException {
        this.shared = shared;
        this.clients = clients;
        this.upstream = upstream;
        this.udp = DatagramChannel.open(StandardProtocolFamily.INET);
        try {
            this.tcp = ServerSocketChannel.open(StandardProtocolFamily.INET);
        } catch (IOException e) {
            udp.close();
            throw e;
        }
    }

    private void receive(ByteBuffer buffer) throws IOException {
        if (!(udp.receive(buffer) instanceof InetSocketAddress source)
                || buffer.position() > MAX_QUERY) {
            return;
        }
        DnsQuery query = DnsQuery.parse(SocketPoller.received(buffer), false);
        List<IpAddress> client = clients.apply(source.getAddress());
        if (query != null && shared.queries.tryAcquire(client.getFirst())) {
            var _ =
                    answer(query, client)
                            .thenAccept(
                                    response -> {
                                        shared.queries.release(client.getFirst());
                                        send(response, source);
                                    });
        }
    }

    private CompletableFuture<byte[]> answer(DnsQuery query, List<IpAddress> client) {
        return CompletableFuture.completedFuture(query)
                .thenCompose(_ -> shared.handler.answer(query, client, upstream))
                .exceptionally(
                        e -> {
                            LOG.log(Level.ERROR, "DNS query failed", e);
                            return query.respond(DnsHeader.SERVFAIL);
                        });
    }

    /// Sends a datagram from the listening socket.
    void send(byte[] message, InetSocketAddress target) {
        try {
            udp.send(ByteBuffer.wrap(message), target);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot send a DNS datagram reason={0}", e.toString());
        }
    }

    private synchronized void accept() throws IOException {
        SocketChannel connection = tcp.accept();
        if (connection == null) {
            return;
        }
        List<IpAddress> client = clients.apply(connection.socket().getInetAddress());
        if (shared.connections.tryAcquire(client.getFirst())) {
            connections.add(connection);
            Thread.ofVirtual().name("dns-tcp").start(() -> serve(connection, client));
        } else {
            connection.close();
        }
    }

    private void serve(SocketChannel connection, List<IpAddress> client) {
        try (Socket socket = connection.socket()) {
            socket.setSoTimeout((int) IDLE_TIMEOUT.toMillis());
            socket.setTcpNoDelay(true);
            DnsQuery query;
            while ((query = DnsQuery.parse(DnsExchange.read(socket, MAX_QUERY), true)) != null) {
                DnsExchange.write(socket, answer(query, client).join());
            }
        } catch (EOFException _) {
            // The client has finished.
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "DNS connection closed reason={0}", e.toString());
        } finally {
            connections.remove(connection);
            shared.connections.release(client.getFirst());
        }
    }

    /// Also closes open connections, each of which would keep the namespace alive.
    @Override
    public synchronized void close() {
        shared.poller.close(udp);
        shared.poller.close(tcp);
        connections.forEach(shared.poller::close);
    }
}
