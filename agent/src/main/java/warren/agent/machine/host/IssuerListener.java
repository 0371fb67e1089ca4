// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.limit.PendingConnections;

/// A joining node's listener for one connection from the issuer of its invitation. Any host may
/// connect, so each connection waits for the greeting on its own thread, and their number is
/// limited.
final class IssuerListener {
    private static final int POLL_MILLIS = 100;

    private final ServerSocket server;
    private final byte[] greeting;
    private final PendingConnections<Socket> pending = new PendingConnections<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Socket> issuer = new AtomicReference<>();

    IssuerListener(ServerSocket server, byte[] greeting) {
        this.server = server;
        this.greeting = greeting;
    }

    /// Closes the listener and all other connections before it returns. Call it once.
    ///
    /// @return null after the timeout, or when it has given up
    @Nullable JoinConnection await(Duration timeout, BooleanSupplier giveUp) throws IOException {
        Socket chosen;
        try (server) {
            server.setSoTimeout(POLL_MILLIS);
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (deadlineNanos - System.nanoTime() > 0 && !giveUp.getAsBoolean()) {
                acceptOne();
            }
        } catch (SocketException e) {
            if (issuer.get() == null) { // otherwise the issuer's thread has closed the listener
                throw e;
            }
        } finally {
            chosen = issuer.get();
            open.stream().filter(it -> !it.equals(chosen)).forEach(JoinListener::close);
        }
        return chosen == null ? null : new TcpJoinConnection(chosen);
    }

    private void acceptOne() throws IOException {
        Socket socket;
        try {
            socket = server.accept();
        } catch (SocketTimeoutException _) {
            return;
        }
        open.add(socket);
        Socket oldest =
                pending.add(
                        socket, PendingConnections.source(IpAddress.of(socket.getInetAddress())));
        if (oldest != null) {
            JoinListener.close(oldest);
        }
        Thread.ofVirtual().name("join-greeting").start(() -> readGreeting(socket));
    }

    private void readGreeting(Socket socket) {
        try {
            byte[] first = socket.getInputStream().readNBytes(greeting.length);
            if (pending.remove(socket)
                    && Arrays.equals(first, greeting)
                    && issuer.compareAndSet(null, socket)) {
                server.close();
                return;
            }
        } catch (IOException _) {
            pending.remove(socket);
        }
        open.remove(socket);
        JoinListener.close(socket);
    }
}
