// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.LongPredicate;

/// Closes a socket once its connection has expired. Read timeouts would not do: writes have none,
/// and a peer can stretch a TLS handshake byte by byte. Thread-safe.
final class Watchdog implements Closeable {
    private static final Logger LOG = System.getLogger(Watchdog.class.getName());
    private static final Duration PERIOD = Duration.ofMillis(500);

    private final Closeable socket;
    private volatile LongPredicate expired;
    private volatile boolean closed;
    private volatile boolean timedOut;

    private Watchdog(Closeable socket, Duration timeout) {
        this.socket = socket;
        this.expired = after(timeout);
    }

    /// @param socket the TCP socket rather than the TLS socket on top of it, because closing a TLS
    ///     socket may wait for a blocked write
    static Watchdog start(Closeable socket, Duration timeout) {
        Watchdog watchdog = new Watchdog(socket, timeout);
        Thread.startVirtualThread(watchdog::watch);
        return watchdog;
    }

    private static LongPredicate after(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return nowNanos -> nowNanos - deadlineNanos >= 0;
    }

    void expireAfter(Duration timeout) {
        expired = after(timeout);
    }

    /// @param condition called twice a second with `System.nanoTime()`; true closes the socket
    void expireIf(LongPredicate condition) {
        expired = condition;
    }

    boolean hasTimedOut() {
        return timedOut;
    }

    private void watch() {
        try {
            while (!closed && !timedOut) {
                Thread.sleep(PERIOD);
                timedOut = !closed && expired.test(System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        close();
    }

    @Override
    public void close() {
        closed = true;
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close a socket reason={0}", e.getMessage());
        }
    }
}
