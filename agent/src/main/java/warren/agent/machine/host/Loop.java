// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.time.Duration;

/// A thread that owns state. It runs the work sent to it, in order, and its [TimerHandler] at the
/// times that the handler requests. All methods except [#dueBy] are thread-safe.
///
/// If a piece of work fails, the loop logs it and continues. The next run of the timer handler
/// rebuilds the state from what it finds.
public interface Loop {
    /// How long callers wait for a loop whose work never blocks for long.
    Duration TIMEOUT = Duration.ofSeconds(5);

    /// The loop's periodic work.
    interface TimerHandler {
        /// Runs the periodic work that is due.
        ///
        /// @return when to call again, on the clock of `nowNanos`
        long run(long nowNanos) throws IOException;
    }

    /// Work whose result the caller waits for.
    interface Work<T> {
        T run() throws IOException;
    }

    /// Work without a result.
    interface Task {
        void run() throws IOException;

        default Work<Boolean> asWork() {
            return () -> {
                run();
                return true;
            };
        }
    }

    void start();

    /// Stops the loop after the current piece of work, and waits for that.
    void stop(Duration timeout);

    /// Whether the loop was started and has not exited.
    boolean isRunning();

    /// Whether the loop has been inside one piece of work for longer than `timeout`, or has died.
    /// Does not wait.
    boolean isStalled(Duration timeout);

    /// Runs the timer handler at `atNanos`, unless it is due earlier anyway. Called on the loop.
    void dueBy(long atNanos);

    /// Queues work that may be dropped if the loop is far behind.
    ///
    /// @return whether the work was accepted
    boolean offer(Task task);

    /// Runs `work` on the loop and waits for its result. If called on the loop itself, runs it
    /// directly.
    ///
    /// Work that has not started within `timeout` is cancelled and never runs. Work that has
    /// started cannot be cancelled, so the caller waits a quarter longer. If that passes too,
    /// the exception says that the work may still take effect.
    <T> T call(Work<T> work, Duration timeout) throws IOException;

    /// Like [#call], but the work stays queued when the caller stops waiting. Use it for cleanup
    /// that the caller will not request again, such as freeing a removed container's address.
    <T> T callEvenIfLate(Work<T> work, Duration timeout) throws IOException;

    /// Like [#call], for work without a result.
    default void run(Task task, Duration timeout) throws IOException {
        boolean _ = call(task.asWork(), timeout);
    }

    default void run(Task task) throws IOException {
        run(task, TIMEOUT);
    }

    default <T> T call(Work<T> work) throws IOException {
        return call(work, TIMEOUT);
    }
}
