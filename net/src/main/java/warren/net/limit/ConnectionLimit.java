// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

import java.util.function.Consumer;
import java.util.function.Predicate;
import warren.net.IpPrefix;

/// Limits the connections that are served at once. A new connection may displace another one, which
/// [PendingConnections] chooses. Thread-safe.
public final class ConnectionLimit<T> {
    /// Serves one connection.
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    private final PendingConnections<T> open;
    private final Predicate<T> keep;
    private final Consumer<T> close;

    /// @param keep whether a connection must stay; true for far fewer than `capacity`
    public ConnectionLimit(int capacity, Predicate<T> keep, Consumer<T> close) {
        this.close = close;
        this.open = new PendingConnections<>(capacity);
        this.keep = keep;
    }

    /// Runs the work on the calling thread. The connection counts against the limit meanwhile.
    public <E extends Exception> void serve(T connection, IpPrefix source, Work<E> work) throws E {
        T displaced = open.add(connection, source);
        while (displaced != null && keep.test(displaced)) {
            displaced = open.add(displaced, source);
        }
        if (displaced != null) {
            close.accept(displaced);
        }
        try {
            work.run();
        } finally {
            open.remove(connection);
        }
    }
}
