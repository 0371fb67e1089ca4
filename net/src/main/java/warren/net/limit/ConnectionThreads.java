// SPDX-License-Identifier: Apache-2.0
package warren.net.limit;

import java.util.function.Predicate;
import warren.net.IpPrefix;

/// Limits the threads that each serve one connection. A new thread may displace another one, which
/// [PendingConnections] chooses. That thread is interrupted, which closes its socket. Thread-safe.
public final class ConnectionThreads {
    /// Serves one connection.
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    private final PendingConnections<Thread> threads;
    private final Predicate<Thread> keep;

    /// @param keep whether a thread's connection must stay; true for far fewer than `capacity`
    public ConnectionThreads(int capacity, Predicate<Thread> keep) {
        this.threads = new PendingConnections<>(capacity);
        this.keep = keep;
    }

    /// Runs the work on the calling thread, which counts against the limit meanwhile.
    public <E extends Exception> void serve(IpPrefix source, Work<E> work) throws E {
        Thread displaced = threads.add(Thread.currentThread(), source);
        while (displaced != null && keep.test(displaced)) {
            displaced = threads.add(displaced, source);
        }
        if (displaced != null) {
            displaced.interrupt();
        }
        try {
            work.run();
        } finally {
            threads.remove(Thread.currentThread());
        }
    }
}
