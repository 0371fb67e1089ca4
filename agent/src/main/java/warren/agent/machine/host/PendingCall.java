// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Work in the queue of a [ThreadLoop], whose result another thread waits for. Thread-safe.
final class PendingCall<T> implements Loop.Task {
    private final String loop;
    private final Loop.Work<T> work;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /// Set by the loop to start the work, or by the caller to cancel it. The first of them wins.
    private final AtomicBoolean claimed = new AtomicBoolean();

    PendingCall(String loop, Loop.Work<T> work) {
        this.loop = loop;
        this.work = work;
    }

    @Override
    public void run() {
        if (claimed.compareAndSet(false, true)) {
            try {
                result.complete(work.run());
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        }
    }

    /// See [Loop#call].
    T awaitOrCancel(Duration timeout) throws IOException {
        try {
            return get(timeout);
        } catch (InterruptedIOException e) {
            claimed.set(true);
            throw e;
        } catch (TimeoutException e) {
            if (claimed.compareAndSet(false, true)) {
                throw new IOException(loop + " did not respond in time", e);
            }
            return await(timeout.dividedBy(4)); // API clients wait little longer than the agent
        }
    }

    /// See [Loop#callEvenIfLate].
    T await(Duration timeout) throws IOException {
        try {
            return get(timeout);
        } catch (TimeoutException e) {
            throw new IOException(
                    loop + " did not respond in time; the request may still take effect", e);
        }
    }

    private T get(Duration timeout) throws IOException, TimeoutException {
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case IOException io -> io;
                case RuntimeException bug -> throw bug;
                case null, default -> new IOException(e);
            };
        }
    }

    /// Also restores the thread's interrupt flag.
    static InterruptedIOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        InterruptedIOException interrupted = new InterruptedIOException("interrupted");
        interrupted.initCause(e);
        return interrupted;
    }
}
