// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.linux.Processes;
import warren.tunnel.DetachedProcess;
import warren.tunnel.Standby;
import warren.tunnel.relay.Relay;

/// Keeps a relay of the agent's build running. One thread, except for [#problem].
public final class RelaySupervisor {
    private static final Logger LOG = System.getLogger(RelaySupervisor.class.getName());

    private final ProcessStarter starter;
    private final Path directory;
    private final BuildStamp stamp;
    private @Nullable DetachedProcess starting;

    /// Set from the start of a replacement until the old relay is told to exit.
    private @Nullable Standby standby;

    public RelaySupervisor(ProcessStarter starter, Path directory) {
        this.starter = starter;
        this.directory = directory;
        this.stamp =
                new BuildStamp(
                        "relay",
                        directory.resolve("build"),
                        starter,
                        () -> Long.toString(running().pid()));
    }

    /// Takes the next step in starting or replacing the relay, without waiting for it.
    ///
    /// @return whether a relay is forwarding
    public boolean ensure() throws IOException {
        if (starting != null && standby == null) {
            return pollStart(starting);
        }
        if (Relay.isRunning(directory)) {
            replaceIfOutdated();
            return true;
        }
        cancelReplacement();
        starting = starter.startRelay(directory, Map.of());
        return false;
    }

    private boolean pollStart(DetachedProcess process) throws IOException {
        starting = null;
        if (!isReady(process)) {
            starting = process;
            return false;
        }
        stamp.started();
        return true;
    }

    private void replaceIfOutdated() throws IOException {
        try {
            if (starting != null && standby != null) {
                handOver(starting, standby);
            } else if (stamp.isReplacementDue()) {
                standby = Standby.in(directory);
                starting = starter.startRelay(directory, standby.variables());
            }
        } catch (IOException e) {
            stamp.replacementFailed(e);
            cancelReplacement();
        }
    }

    /// A relay that ends by a signal leaves its session table for the next one.
    private void handOver(DetachedProcess next, Standby waiting) throws IOException {
        if (!isReady(next) && waiting.isWaiting()) {
            running().destroy();
            waiting.release();
            standby = null;
            LOG.log(Level.INFO, "replacing the outdated relay build={0}", starter.build());
        }
    }

    private void cancelReplacement() throws IOException {
        if (starting != null && standby != null) {
            starting.kill();
            standby.release();
        }
        starting = null;
        standby = null;
    }

    /// @throws IOException if it has failed
    private static boolean isReady(DetachedProcess process) throws IOException {
        try {
            return process.awaitReady(Duration.ZERO);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private ProcessHandle running() throws IOException {
        Path table = directory.resolve("indices");
        return Processes.lockHolder(table)
                .orElseThrow(
                        () -> new IOException("cannot find the process that has locked " + table));
    }

    /// Why the relay is still outdated; null if it is not.
    public @Nullable Finding problem() {
        return Files.exists(directory.resolve("members")) ? stamp.problem() : null;
    }
}
