// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;

/// Checks, restarts and reports a helper process: the relay or the WebSocket process. Confined
/// to one thread, except for [#problem].
public final class ServiceSupervisor {
    private static final Logger LOG = System.getLogger(ServiceSupervisor.class.getName());

    /// What a check has found, and the pause until the next check.
    public enum State {
        RUNNING(500),
        STARTING(50),
        /// The node may need the process at any moment.
        WAITING(500),
        UNNEEDED(60_000);

        private final long pauseNanos;

        State(long pauseMillis) {
            this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        }
    }

    /// Starts or replaces the process if necessary, without waiting for it.
    public interface Service {
        State ensure() throws IOException;
    }

    private final Service service;
    private final Function<IOException, Diagnosis> describe;
    private final Duration retry;

    /// Null after a failure.
    private @Nullable State state = State.UNNEEDED;

    private long dueNanos;
    private boolean requested = true;
    private volatile @Nullable Diagnosis problem;

    /// @param retry the pause after a failure
    public ServiceSupervisor(
            Service service, Function<IOException, Diagnosis> describe, Duration retry) {
        this.service = service;
        this.describe = describe;
        this.retry = retry;
    }

    /// Makes the next [#check] run early, because the need for the process has changed.
    public void requestCheck() {
        requested = true;
    }

    /// Checks the process if that is due, and returns when to call again.
    public long check(long nowNanos) {
        if (requested || dueNanos - nowNanos <= 0) {
            requested = false;
            try {
                state = service.ensure();
                problem = state == State.STARTING ? problem : null;
                dueNanos = nowNanos + state.pauseNanos;
            } catch (IOException e) {
                state = null;
                report(e);
                dueNanos = nowNanos + retry.toNanos();
            }
        }
        return dueNanos;
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    /// Reports a failure until the process runs or is no longer needed.
    public void report(IOException failure) {
        Diagnosis found = describe.apply(failure);
        if (!found.equals(problem)) {
            LOG.log(Level.WARNING, "{0}", found.cause());
        }
        problem = found;
    }

    public @Nullable Diagnosis problem() {
        return problem;
    }
}
