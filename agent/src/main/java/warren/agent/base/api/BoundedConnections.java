// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.concurrency.limits.Limit;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.limit.ConnectionLimit;
import warren.net.limit.PendingConnections;

/// Serves HTTP/1.1 to a limited number of clients, of which a new one displaces an old one.
/// Helidon's own limit makes new clients wait, and its idle timeout does not end a client that
/// pauses within its headers or stops reading. Thread-safe.
public final class BoundedConnections implements ServerConnectionSelector {
    /// Stands for all clients of a Unix socket.
    private static final IpAddress LOCAL = IpAddress.v4(0);

    private final ServerConnectionSelector http;

    /// Each connection has a thread, and interrupting that thread closes the socket.
    private final ConnectionLimit<Thread> threads;

    private BoundedConnections(Http1Config protocol, int capacity, Predicate<Thread> keep) {
        this.http = Http1ConnectionSelector.builder().config(protocol).build();
        this.threads = new ConnectionLimit<>(capacity, keep, Thread::interrupt);
    }

    /// @param keep see [ConnectionLimit]
    public static WebServerConfig.Builder server(
            Http1Config protocol, int capacity, Predicate<Thread> keep) {
        return WebServer.builder()
                // With a second selector, Helidon would wait for a first byte before it asks ours.
                .protocolsDiscoverServices(false)
                .addConnectionSelector(new BoundedConnections(protocol, capacity, keep))
                .maxTcpConnections(2 * capacity); // includes those that are being closed
    }

    @Override
    public int bytesToIdentifyConnection() {
        return http.bytesToIdentifyConnection();
    }

    @Override
    public Support supports(BufferData data) {
        return http.supports(data);
    }

    @Override
    public Set<String> supportedApplicationProtocols() {
        return http.supportedApplicationProtocols();
    }

    @Override
    public ServerConnection connection(ConnectionContext context) {
        IpAddress client =
                context.remotePeer().address() instanceof InetSocketAddress tcp
                        ? IpAddress.of(tcp.getAddress())
                        : LOCAL;
        ServerConnection connection = http.connection(context);
        IpPrefix source = PendingConnections.source(client);
        return new ServerConnection() {
            @Override
            public void handle(Limit limit) throws InterruptedException {
                threads.serve(Thread.currentThread(), source, () -> connection.handle(limit));
            }

            @Override
            public Duration idleTime() {
                return connection.idleTime();
            }

            @Override
            public void close(boolean interrupt) {
                connection.close(interrupt);
            }
        };
    }
}
