// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.limit.PendingConnections;

/// An entry point's TCP listener. Any host may connect, so each connection has its own virtual
/// thread. Connections that have not authenticated as a member are limited in rate, number and
/// lifetime. A connection is authenticated once this node has replied to it as a member.
///
/// Beyond 256 unauthenticated connections, newer ones displace older ones. A client that is silent
/// for a minute is disconnected. Each client costs two threads and under 1 MB of buffers.
/// [Sources], [Clients] and [ThrottledSocket] have the other limits.
final class Listener implements Closeable {
    private static final Logger LOG = System.getLogger(Listener.class.getName());

    /// For TLS, the WebSocket handshake and the [Hello].
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(200);
    private static final int BACKLOG = 512;
    private static final int TLS_HANDSHAKE = 0x16;

    private record Current(
            ProcessSettings settings, ProcessSettings.Server server, SSLSocketFactory tls) {
        static Current of(ProcessSettings settings) throws IOException {
            ProcessSettings.Server server = Objects.requireNonNull(settings.server());
            return new Current(
                    settings, server, ServerCertificate.parse(server.pem()).socketFactory());
        }
    }

    private final ThrottledSocket.Server socket;
    private final Clients clients;
    private final Sources sources = new Sources();
    private final PendingConnections<Watchdog> pending = new PendingConnections<>();
    private volatile Current current;

    private Listener(ThrottledSocket.Server socket, Current current, Clients clients) {
        this.socket = socket;
        this.current = current;
        this.clients = clients;
    }

    static Listener bind(ProcessSettings settings, Clients clients) throws IOException {
        Current first = Current.of(settings);
        Endpoint address = first.server.address();
        var socket = new ThrottledSocket.Server();
        try {
            socket.setReuseAddress(true);
            socket.bind(
                    new InetSocketAddress(address.address().toInetAddress(), address.port()),
                    BACKLOG);
        } catch (IOException e) {
            socket.close();
            throw new IOException(
                    "cannot listen on TCP " + address.port() + ": " + e.getMessage(), e);
        }
        return new Listener(socket, first, clients);
    }

    /// Starts to accept connections.
    void start() {
        Thread.ofVirtual().name("websocket-accept").start(this::accept);
    }

    /// Applies to new connections, so a renewed certificate interrupts nothing.
    void update(ProcessSettings settings) throws IOException {
        current = Current.of(settings);
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                ThrottledSocket client = socket.accept();
                Watchdog watchdog = Watchdog.start(client, HANDSHAKE_TIMEOUT);
                IpPrefix peer = Sources.of(client.getInetAddress(), "");
                addPending(watchdog, peer);
                Thread.startVirtualThread(() -> serve(client, peer, watchdog));
            } catch (IOException e) { // for example, without free descriptors
                LOG.log(Level.DEBUG, "cannot accept reason={0}", e.getMessage());
                LockSupport.parkNanos(ACCEPT_PAUSE.toNanos());
            }
        }
    }

    private void addPending(Watchdog connection, IpPrefix source) {
        Watchdog evicted = pending.add(connection, source);
        if (evicted != null) {
            evicted.close();
        }
    }

    private void serve(ThrottledSocket client, IpPrefix peer, Watchdog watchdog) {
        try (watchdog) {
            client.setTcpNoDelay(true);
            int first = client.getInputStream().read();
            if (first >= 0) {
                serve(client, peer, watchdog, first, current);
            }
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "closed peer={0} reason={1}",
                    client.getInetAddress(),
                    e.getMessage());
        } finally {
            boolean _ = pending.remove(watchdog);
        }
    }

    private void serve(
            ThrottledSocket client, IpPrefix peer, Watchdog watchdog, int firstByte, Current now)
            throws IOException {
        InputStream consumed = new ByteArrayInputStream(new byte[] {(byte) firstByte});
        IpPrefix source = peer;
        WebSocketConnection connection;
        if (firstByte == TLS_HANDSHAKE) {
            requireAdmitted(source);
            SSLSocket tls = (SSLSocket) now.tls.createSocket(client, consumed, true);
            preferAes128(tls);
            connection = WebSocketConnection.accept(tls.getInputStream(), tls.getOutputStream());
        } else if (now.server.allowsPlain()) {
            connection =
                    WebSocketConnection.accept(
                            new SequenceInputStream(consumed, client.getInputStream()),
                            client.getOutputStream());
            // If the listener is bound to the wildcard address, a peer with a private address may
            // be any client behind a port forward, so its X-Forwarded-For header is not trusted.
            boolean proxied =
                    client.getInetAddress().isLoopbackAddress()
                            || !socket.getInetAddress().isAnyLocalAddress();
            source = Sources.of(client.getInetAddress(), proxied ? connection.forwardedFor() : "");
            requireAdmitted(source);
            if (pending.remove(watchdog)) {
                addPending(watchdog, source);
            }
        } else {
            throw new ProtocolException("not TLS; a reverse proxy needs `websocket-url`");
        }
        switch (Hello.parse(connection.receive())) {
            case Hello.Join _ ->
                    JoinForwarder.run(
                            connection, watchdog, sources.hash(source), now.server.joinPort());
            case Hello.Tunnel hello -> {
                DatagramStream stream = new DatagramStream(connection, client);
                client.unthrottleWhen(stream::isAuthenticated);
                Runnable onAuthenticated =
                        () -> {
                            boolean _ = pending.remove(watchdog);
                        };
                clients.serve(stream, watchdog, hello.token(), now.settings, onAuthenticated);
            }
        }
    }

    /// AES-128 is faster than the JDK's first choice, and WireGuard has already encrypted the
    /// traffic.
    private static void preferAes128(SSLSocket tls) {
        String[] suites = tls.getEnabledCipherSuites();
        Arrays.sort(suites, Comparator.comparing(it -> !it.equals("TLS_AES_128_GCM_SHA256")));
        tls.setEnabledCipherSuites(suites);
    }

    private void requireAdmitted(IpPrefix source) throws IOException {
        if (!sources.admit(source, System.nanoTime())) {
            throw new IOException("too many connections from " + source);
        }
    }

    /// Stops accepting. Open connections end with the process.
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
