// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Proxies the Docker plugin socket that systemd holds to the driver's own socket, because Helidon
/// cannot adopt a listener. While no agent runs, Docker's connections wait in the backlog.
public final class ActivatedSocket implements Closeable {
    private static final Logger LOG = System.getLogger(ActivatedSocket.class.getName());
    private static final int DRAIN_SECONDS = 3;

    /// Commands such as `docker volume ls` contact every plugin socket. Docker retries a dropped
    /// connection for many seconds, but not an HTTP error. [DockerRecovery] recognises this error
    /// by the socket path in the message.
    private static final String UNAVAILABLE =
            "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n\r\n{\"Err\":\""
                    + DockerEngine.PLUGIN
                    + " is not active: check `warren status` and run `warren docker enable`\"}";

    private final ServerSocketChannel listener;
    private final Path driver;
    private final Selector selector = Selector.open();
    private final ExecutorService connections = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread acceptor =
            Thread.ofPlatform().name("docker-socket").daemon().unstarted(this::accept);
    private volatile boolean closed;

    ActivatedSocket(ServerSocketChannel listener, Path driver) throws IOException {
        this.listener = listener;
        this.driver = driver;
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        acceptor.start();
    }

    /// Starts to accept connections, if systemd passed a socket.
    public static Closeable start() throws IOException {
        ServerSocketChannel listener = inherited();
        return listener == null ? () -> {} : new ActivatedSocket(listener, DockerEngine.SOCKET);
    }

    static @Nullable ServerSocketChannel inherited() throws IOException {
        return System.getenv("WARREN_SYSTEMD") != null
                        && System.inheritedChannel() instanceof ServerSocketChannel listener
                ? listener
                : null;
    }

    private void accept() {
        while (!closed) {
            try {
                SocketChannel client = listener.accept();
                if (client == null) {
                    selector.select(_ -> {});
                } else {
                    connections.execute(() -> proxy(client));
                }
            } catch (IOException e) {
                LOG.log(Level.WARNING, "cannot accept from Docker reason={0}", e.getMessage());
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private void proxy(SocketChannel client) {
        try (client;
                SocketChannel server = connect()) {
            if (server == null) {
                refuse(client);
            } else {
                Thread.startVirtualThread(() -> copy(client, server));
                copy(server, client);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Docker connection failed reason={0}", e.getMessage());
        }
    }

    private @Nullable SocketChannel connect() {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(driver));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Docker driver is not listening reason={0}", e.getMessage());
            return null;
        }
    }

    /// Reads from the client both before and after sending the error. Go's HTTP client discards a
    /// response that precedes its request, and closing with unread input would reset the
    /// connection.
    private static void refuse(SocketChannel client) throws IOException {
        client.read(ByteBuffer.allocate(1));
        Channels.newOutputStream(client).write(UNAVAILABLE.getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        Channels.newInputStream(client).transferTo(OutputStream.nullOutputStream());
    }

    private static void copy(SocketChannel from, SocketChannel to) {
        try (Closeable _ = to::shutdownOutput) {
            Channels.newInputStream(from).transferTo(Channels.newOutputStream(to));
        } catch (IOException _) {
            // One side has closed, which the other sees as the end of its input.
        }
    }

    /// Lets requests in flight finish. The listener stays open: closing an inherited channel also
    /// closes standard error.
    @Override
    public void close() throws IOException {
        closed = true;
        try (selector) {
            selector.wakeup();
            acceptor.join();
            connections.shutdown();
            connections.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            connections.shutdownNow();
        }
    }
}
