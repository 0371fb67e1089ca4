// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;

/// The result of work on another thread. Not a `Future`: waiting uses the host's clock, which may
/// be simulated.
public final class AsyncResult<T> {
    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private volatile @Nullable T value;
    private volatile boolean done;

    void set(@Nullable T result) {
        value = result;
        done = true;
    }

    /// Null until there is a result.
    public @Nullable T value() {
        return value;
    }

    /// Whether the work has finished with the result `true`.
    public boolean isTrue() {
        return Boolean.TRUE.equals(value);
    }

    /// The results that are ready within the timeout.
    public static <T> List<T> collect(Host host, List<AsyncResult<T>> all, Duration timeout) {
        await(host, all, timeout);
        return all.stream().flatMap(each -> Stream.ofNullable(each.value())).toList();
    }

    boolean isDone() {
        return done;
    }

    /// Waits until all results are ready, or the timeout expires.
    public static void await(Host host, List<? extends AsyncResult<?>> all, Duration timeout) {
        await(host, all, () -> timeout);
    }

    /// The same with a timeout that may change during the wait.
    public static void await(
            Host host, List<? extends AsyncResult<?>> all, Supplier<Duration> timeout) {
        long startNanos = host.nanoTime();
        long elapsedNanos = 0;
        try {
            while (!all.stream().allMatch(AsyncResult::isDone)
                    && elapsedNanos < timeout.get().toNanos()) {
                host.sleep(pollNanos(elapsedNanos));
                elapsedNanos = host.nanoTime() - startNanos;
            }
        } catch (IOException _) {
            // The agent is stopping, and the thread stays interrupted.
        }
    }

    /// The longer a wait has lasted, the less often it polls. Dozens of threads that poll every few
    /// milliseconds would take the CPU from the work that they wait for.
    static long pollNanos(long elapsedNanos) {
        return Math.clamp(elapsedNanos / 6, MIN_POLL_NANOS, MAX_POLL_NANOS);
    }
}
