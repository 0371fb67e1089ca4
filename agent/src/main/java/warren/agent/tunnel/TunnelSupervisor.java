// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.Kernel;
import warren.agent.process.BuildStamp;
import warren.agent.process.ProcessStarter;
import warren.control.Finding;
import warren.tunnel.DetachedProcess;
import warren.tunnel.Standby;
import warren.tunnel.TunnelStarter;

/// Starts the userspace tunnel's process, and a replacement beside one of another build. Confined
/// to the reconcile loop, except for the methods that only report.
final class TunnelSupervisor {
    private static final Logger LOG = System.getLogger(TunnelSupervisor.class.getName());

    private final ProcessStarter processes;
    private final BuildStamp stamp;
    private final Supplier<String> interfaceName;
    private final Path socketDirectory;
    private final Path errors;
    private final Duration startTimeout;

    /// Set while a new process loads and the outdated one still carries the traffic.
    private volatile @Nullable Standby standby;

    private final TunnelStarter starter =
            new TunnelStarter(this::start, warning -> LOG.log(Level.WARNING, "{0}", warning));

    /// @param errors takes the process's error output
    /// @param startTimeout how long one call waits for a start
    TunnelSupervisor(
            ProcessStarter processes,
            BuildStamp stamp,
            Supplier<String> interfaceName,
            Path socketDirectory,
            Path errors,
            Duration startTimeout) {
        this.processes = processes;
        this.stamp = stamp;
        this.interfaceName = interfaceName;
        this.socketDirectory = socketDirectory;
        this.errors = errors;
        this.startTimeout = startTimeout;
    }

    boolean isStarting() {
        return standby == null && starter.isStarting();
    }

    boolean isReplacing() {
        return standby != null;
    }

    @Nullable Finding problem() {
        return stamp.problem();
    }

    /// Lets the replacement take over from a process that was told to exit.
    void release(Standby next) throws IOException {
        LOG.log(Level.INFO, "replacing the outdated tunnel build={0}", processes.build());
        next.release();
        standby = null;
        awaitStart();
    }

    /// Kills any process that is not serving yet.
    void cancel() throws IOException {
        cancelReplacement();
        starter.cancel();
    }

    void awaitStart() throws IOException {
        if (!await(startTimeout)) {
            throw new IOException("the tunnel is still starting, and traffic waits for it");
        }
        stamp.started();
        LOG.log(Level.INFO, "tunnel started interface={0} kind=userspace", interfaceName.get());
    }

    /// Starts a replacement if one is due. Does not wait, and leaves the running process alone.
    ///
    /// @return null unless it is ready to take over
    @Nullable Standby prepareReplacement() throws IOException {
        try {
            if (standby == null && stamp.isReplacementDue()) {
                standby = Standby.in(socketDirectory);
            }
            Standby next = standby;
            return next != null && !await(Duration.ZERO) && next.isWaiting() ? next : null;
        } catch (IOException e) {
            stamp.replacementFailed(e);
            cancelReplacement();
            return null;
        }
    }

    void cancelReplacement() throws IOException {
        Standby next = standby;
        if (next != null) {
            starter.cancel();
            standby = null;
            next.release();
        }
    }

    private DetachedProcess start(Map<String, String> fallback) throws IOException {

        Map<String, String> variables = new HashMap<>(fallback);
        variables.put(DetachedProcess.ALIAS_VARIABLE, Kernel.ALIAS);
        Standby next = standby;
        if (next != null) {
            variables.putAll(next.variables());
        }
        return processes.startTunnel(interfaceName.get(), variables, errors);
    }

    /// Whether the process is ready; false where it needs more time.
    private boolean await(Duration timeout) throws IOException {
        try {
            return starter.start(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        } catch (IOException e) {
            throw new IOException("the tunnel did not start: " + e.getMessage(), e);
        }
    }
}
