// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;
import warren.tunnel.Standby;
import warren.tunnel.TunnelStarter;

/// Starts the tunnel, relay or WebSocket process. If the running process has another build,
/// starts its replacement alongside it. Confined to one thread, except for the methods that
/// only report.
public final class ProcessReplacer {
    private static final Logger LOG = System.getLogger(ProcessReplacer.class.getName());

    private final BuildStamp stamp;
    private final Path directory;
    private final TunnelStarter starter;

    /// Set while a new process loads and the outdated one still carries the traffic.
    private volatile @Nullable Standby standby;

    /// @param directory a directory that both processes can write
    /// @param onCrash receives a line each time that a crashed process is started again
    public ProcessReplacer(
            BuildStamp stamp,
            Path directory,
            TunnelStarter.Launch launch,
            Consumer<String> onCrash) {
        this.stamp = stamp;
        this.directory = directory;
        this.starter =
                new TunnelStarter(variables -> launch.start(withStandby(variables)), onCrash);
    }

    private Map<String, String> withStandby(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(variables);
        Standby next = standby;
        if (next != null) {
            all.putAll(next.variables());
        }
        return all;
    }

    public boolean isStarting() {
        return standby == null && starter.isStarting();
    }

    public boolean isReplacing() {
        return standby != null;
    }

    /// Why the process is still outdated; null if it is not.
    public @Nullable Diagnosis problem() {
        return stamp.problem();
    }

    /// Starts a process, or keeps waiting for the one that is starting.
    ///
    /// @return false if it needs more time
    public boolean start(Duration timeout) throws IOException {
        cancelReplacement();
        stamp.exited();
        boolean ready = await(timeout);
        if (ready) {
            stamp.started();
        }
        return ready;
    }

    /// Starts a replacement if one is due. Does not wait, and leaves the running process alone.
    ///
    /// @return whether the replacement is ready to take over
    public boolean prepareReplacement() throws IOException {
        try {
            if (standby == null && stamp.isReplacementDue()) {
                standby = Standby.in(directory);
            }
            Standby next = standby;
            return next != null && !await(Duration.ZERO) && next.isWaiting();
        } catch (IOException e) {
            replacementFailed(e);
            return false;
        }
    }

    void replacementFailed(IOException cause) throws IOException {
        stamp.replacementFailed(cause);
        cancelReplacement();
    }

    /// Lets the replacement take over from a process that was told to exit. Call [#start] next.
    public void release() throws IOException {
        LOG.log(Level.INFO, "replacing the outdated {0} build={1}", stamp.role(), stamp.build());
        Objects.requireNonNull(standby).release();
        standby = null;
    }

    /// Kills any process that is not serving yet.
    public void cancel() throws IOException {
        cancelReplacement();
        starter.cancel();
    }

    private void cancelReplacement() throws IOException {
        Standby next = standby;
        if (next != null) {
            starter.cancel();
            standby = null;
            next.release();
        }
    }

    private boolean await(Duration timeout) throws IOException {
        try {
            return starter.start(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        } catch (IOException e) {
            throw new IOException(
                    "the " + stamp.role() + " process did not start: " + e.getMessage(), e);
        }
    }
}
