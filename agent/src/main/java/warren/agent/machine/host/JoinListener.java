// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.PortHolder;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinLimiter;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.limit.PendingConnections;

/// The member's side of the join exchange. It listens on the underlay and serves each connection on
/// its own virtual thread, with limits on number, rate and time.
///
/// Any host may connect. A connection stays in the [PendingConnections] until it has proved that it
/// holds the current secret. Only then does it count against [#MAX_JOINERS] and the rate limit, so
/// unauthenticated clients cannot exhaust them.
final class JoinListener implements JoinPort {
    private static final Logger LOG = System.getLogger(JoinListener.class.getName());

    /// How many nodes are admitted at the same time. Each may hold a message of 16 KB. If a
    /// thousand nodes start at once, the refused ones try again with jitter.
    private static final int MAX_JOINERS = 64;

    private static final int BACKLOG = 128;

    /// The pause after a failed `accept`, for example when the process has no free descriptors.
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(200);

    /// How often connections that are past their deadline are closed.
    private static final Duration REAP_PERIOD = Duration.ofSeconds(1);

    /// The longest message of a joining node is its record with a proof.
    static final int CHUNK = 2 << 10;

    private final ServerSocket server;
    private final JoinHandler handler;
    private final JoinLimiter limiter = new JoinLimiter();
    private final PendingConnections<Socket> pending = new PendingConnections<>();
    private final Semaphore joinPermits = new Semaphore(MAX_JOINERS);

    /// The deadline of each connection. Reads have a timeout of their own. A write to a client that
    /// does not read has none, so another thread closes such a connection.
    private final Map<Socket, Long> connections = new ConcurrentHashMap<>();

    private final JoinLogLimiter logLimiter = new JoinLogLimiter();

    private JoinListener(ServerSocket server, JoinHandler handler) {
        this.server = server;
        this.handler = handler;
    }

    static JoinListener start(ServerSocket server, JoinHandler handler) {
        JoinListener listener = new JoinListener(server, handler);
        Thread.ofVirtual().name("join-accept").start(listener::accept);
        Thread.ofVirtual().name("join-reap").start(listener::reap);
        return listener;
    }

    static ServerSocket bind(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(port), BACKLOG);
            return server;
        } catch (IOException e) {
            server.close();
            String reason = PortHolder.TCP.explain(e, port);
            throw new IOException("cannot listen for joins on TCP " + port + ": " + reason, e);
        }
    }

    private void accept() {
        String lastFailure = null;
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                lastFailure = null;
                dispatch(socket);
            } catch (IOException e) {
                String failure = String.valueOf(e.getMessage());
                if (!server.isClosed() && !failure.equals(lastFailure)) {
                    LOG.log(Level.WARNING, "cannot accept a join connection reason={0}", failure);
                }
                lastFailure = failure;
                if (!pause(ACCEPT_PAUSE)) {
                    return;
                }
            }
        }
    }

    /// Closes connections that are past their deadline, even if they are blocked in a write.
    private void reap() {
        while (!server.isClosed() && pause(REAP_PERIOD)) {
            long nowNanos = System.nanoTime();
            connections.forEach(
                    (socket, deadlineNanos) -> {
                        if (deadlineNanos - nowNanos <= 0) {
                            close(socket);
                        }
                    });
        }
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close a join connection reason={0}", e.getMessage());
        }
    }

    /// Returns false if the thread should exit.
    private static boolean pause(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void dispatch(Socket socket) {
        long deadlineNanos = track(socket);
        Thread.ofVirtual()
                .name("join-" + socket.getInetAddress().getHostAddress())
                .start(() -> serve(socket, deadlineNanos));
    }

    @Override
    public boolean dial(InetAddress address, int port, byte[] greeting) throws IOException {
        try (Socket socket = TcpJoinConnection.connect(address, port)) {
            if (server.isClosed()) {
                throw new IOException("the node is stopping");
            }
            socket.getOutputStream().write(greeting);
            return serve(socket, track(socket));
        }
    }

    /// Subjects a new connection to the limits, and returns its deadline.
    private long track(Socket socket) {
        Socket oldest =
                pending.add(
                        socket, PendingConnections.source(IpAddress.of(socket.getInetAddress())));
        if (oldest != null) {
            close(oldest);
        }
        long deadlineNanos =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(JoinResponder.TIMEOUT_SECONDS);
        connections.put(socket, deadlineNanos);
        return deadlineNanos;
    }

    /// Returns whether the peer has sent anything.
    @CanIgnoreReturnValue
    private boolean serve(Socket socket, long deadlineNanos) {
        IpAddress source = IpAddress.of(socket.getInetAddress());
        Exchange exchange = null;
        try (socket;
                JoinRelay relay = handler.relay();
                JoinResponder responder = relay == null ? handler.responder() : null) {
            if (relay != null) {
                // The connection stays pending, and so is closed at its deadline.
                relay.serve(
                        socket.getInputStream(),
                        socket.getOutputStream(),
                        () -> limiter.forward(source, System.nanoTime()));
            } else if (responder != null) {
                exchange = new Exchange(socket, responder, source, deadlineNanos);
                exchange.run();
            }
        } catch (IOException e) {
            logFailure(source, e.getMessage());
        } catch (UncheckedIOException e) {
            logFailure(source, Objects.requireNonNull(e.getCause()).getMessage());
        } finally {
            pending.remove(socket);
            connections.remove(socket);
        }
        return exchange != null && exchange.began;
    }

    private void logFailure(IpAddress source, @Nullable String reason) {
        Level level =
                logLimiter.allows(source, reason, System.nanoTime()) ? Level.INFO : Level.DEBUG;
        LOG.log(level, "join failed source={0} reason={1}", source, reason);
    }

    /// Serves one connection. Confined to its thread.
    private final class Exchange {
        private final Socket socket;
        private final JoinResponder responder;
        private final IpAddress source;
        private final long deadlineNanos;
        private boolean began;
        private boolean finished;
        private boolean limited;

        Exchange(Socket socket, JoinResponder responder, IpAddress source, long deadlineNanos) {
            this.socket = socket;
            this.responder = responder;
            this.source = source;
            this.deadlineNanos = deadlineNanos;
        }

        void run() throws IOException {
            responder.limit(this::isWithinRate);
            responder.connectedFrom(source);
            InputStream in = socket.getInputStream();
            byte[] chunk = new byte[CHUNK];
            while (!finished) {
                long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                if (millis <= 0) {
                    throw new SocketTimeoutException("too slow");
                }
                socket.setSoTimeout((int) millis);
                int read = in.read(chunk);
                if (read < 0 && !began) {
                    return; // a test of the port, as by a peer's `doctor`, is no failed join
                }
                began = true;
                List<JoinAction> steps =
                        read < 0
                                ? responder.onEnd()
                                : responder.onBytes(Arrays.copyOf(chunk, read));
                execute(steps.iterator());
                finished |= read < 0;
            }
        }

        private boolean isWithinRate(boolean newest) {
            long nowNanos = System.nanoTime();
            limited =
                    !(responder.isForwarded()
                            ? limiter.hearForwarded(source, nowNanos)
                            : limiter.hear(source, newest, nowNanos));
            return !limited;
        }

        private void execute(Iterator<JoinAction> steps) throws IOException {
            OutputStream out = socket.getOutputStream();
            while (steps.hasNext()) {
                switch (steps.next()) {
                    case JoinAction.Send(byte[] bytes) -> out.write(bytes);
                    case JoinAction.Install install -> admit(install);
                    case JoinAction.Failed _ when limited -> signalBusy();
                    case JoinAction.Failed(_, String message, _) -> {
                        logFailure(source, message);
                        finished = true;
                    }
                    case JoinAction.Done _ -> {
                        NodeId holder = responder.grantee();
                        if (holder != null) {
                            limiter.redeemed(source, holder);
                        }
                        finished = true;
                    }
                    case JoinAction.Joined _ ->
                            throw new IllegalStateException("a responder does not join");
                }
            }
        }

        /// Admits the node. Its connection is no longer pending, and counts against [#MAX_JOINERS]
        /// until the whole response is written.
        private void admit(JoinAction.Install wanted) throws IOException {
            if (!pending.remove(socket)
                    || !limiter.admit(System.nanoTime())
                    || !joinPermits.tryAcquire()) {
                signalBusy();
                return;
            }
            try {
                handler.install(wanted, source);
                limiter.admitted(source, wanted.newcomer().record().id());
                execute(responder.installed());
            } finally {
                joinPermits.release();
            }
        }

        private void signalBusy() throws IOException {
            finished = true;
            LOG.log(Level.DEBUG, "join postponed source={0} reason=too many joins at once", source);
            BusySignal.send(socket.getOutputStream());
        }
    }

    /// Stops listening and closes all connections.
    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : connections.keySet()) {
            socket.close();
        }
    }
}
