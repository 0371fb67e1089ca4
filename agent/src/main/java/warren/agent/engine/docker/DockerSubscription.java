// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;

/// Keeps Docker's event stream open while Docker runs. Confined to the Docker loop, except for
/// [#close].
///
/// Under socket activation, connecting starts a daemon that is stopped or shutting down. So this
/// class connects only after a new daemon has appeared or the driver has been called.
final class DockerSubscription implements Closeable {
    private static final Logger LOG = System.getLogger(DockerSubscription.class.getName());

    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A daemon that still runs this long after its event stream ended is not shutting down:
    /// systemd allows 90 s for a shutdown.
    private static final long SHUTDOWN_NANOS = TimeUnit.MINUTES.toNanos(2);

    /// Fewer failed attempts are not reported, because they can happen while Docker starts.
    private static final int REPORTED_FAILURES = 3;

    private final DockerApi docker;
    private final Executor background;
    private final Executor loop;
    private final Runnable onConnect;
    private final Consumer<DockerEvent> onEvent;

    /// The daemons that were running when the stream was last opened.
    private Set<String> previous = Set.of();

    private boolean reading;
    private volatile boolean connected;
    private boolean active;
    private boolean ended;
    private long endedNanos;
    private String lastFailure = "";
    private int failedAttempts;
    private volatile @Nullable IOException lastingFailure;
    private volatile @Nullable IOException refusal;
    private volatile DockerApi.@Nullable Events stream;
    private volatile boolean closed;
    private volatile boolean stopped;

    DockerSubscription(
            DockerApi docker,
            Executor background,
            Executor loop,
            Runnable onConnect,
            Consumer<DockerEvent> onEvent) {
        this.docker = docker;
        this.background = background;
        this.loop = loop;
        this.onConnect = onConnect;
        this.onEvent = onEvent;
    }

    /// Thread-safe.
    boolean isConnected() {
        return connected;
    }

    /// Why the agent cannot use Docker; null if it can, or may connect at any moment. Thread-safe.
    @Nullable Diagnosis problem() {
        if (stopped) {
            return DockerProblems.stopped();
        }
        IOException failure = lastingFailure;
        if (failure == null) {
            failure = refusal;
        }
        return failure == null ? null : DockerProblems.unreachable(failure);
    }

    /// Notes why the last request has not reached Docker, or null if it has. A daemon that shuts
    /// down refuses requests some seconds before it ends the event stream.
    void setRefusal(@Nullable DockerUnreachableException failure) {
        refusal = failure;
    }

    /// Notes that connecting is safe, because Docker has done something that it does not do while
    /// shutting down.
    void dockerIsActive() {
        active = !connected;
    }

    /// Connects if the stream is closed and connecting would not start Docker. Call this method
    /// every [#RETRY_NANOS] while disconnected.
    void maintain(long nowNanos) throws IOException {
        if (ended) {
            ended = false;
            endedNanos = nowNanos;
            return;
        }
        if (reading) {
            return;
        }
        Set<String> daemons = docker.daemons();
        stopped = daemons.isEmpty();
        if (stopped) {
            forgetFailures();
        }
        boolean survived =
                !daemons.isEmpty()
                        && daemons.equals(previous)
                        && nowNanos - endedNanos >= SHUTDOWN_NANOS;
        if (active || survived || !previous.containsAll(daemons)) {
            active = false;
            reading = true;
            background.execute(this::read);
        }
    }

    private void read() {
        try (DockerApi.Events events = docker.events()) {
            stream = events;
            Set<String> daemons = docker.daemons();
            loop.execute(() -> opened(daemons));
            while (!closed) {
                DockerEvent event = events.next();
                loop.execute(() -> onEvent.accept(event));
            }
        } catch (IOException e) {
            loop.execute(() -> lost(e));
        } catch (RuntimeException e) {
            loop.execute(() -> lost(new IOException(e.getMessage(), e)));
        }
    }

    private void opened(Set<String> daemons) {
        LOG.log(Level.INFO, "connected to Docker");
        previous = daemons;
        connected = true;
        stopped = false;
        active = false;
        lastFailure = "";
        forgetFailures();
        onConnect.run();
    }

    private void forgetFailures() {
        failedAttempts = 0;
        lastingFailure = null;
    }

    private void lost(IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!connected && ++failedAttempts >= REPORTED_FAILURES) {
            lastingFailure = failure;
        }
        if (!closed && !reason.equals(lastFailure)) {
            LOG.log(
                    connected ? Level.INFO : Level.WARNING,
                    "not connected to Docker reason={0}",
                    reason);
        }
        lastFailure = reason;
        reading = false;
        connected = false;
        ended = true;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        DockerApi.Events open = stream;
        if (open != null) {
            open.close();
        }
    }
}
