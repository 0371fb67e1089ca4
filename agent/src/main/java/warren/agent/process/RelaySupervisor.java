// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.linux.Processes;
import warren.tunnel.relay.Relay;

/// Keeps a relay of the agent's build running. Confined to one thread, except for [#problem].
public final class RelaySupervisor {
    private static final Logger LOG = System.getLogger(RelaySupervisor.class.getName());

    private final Path directory;
    private final ProcessSupervisor supervisor;

    public RelaySupervisor(ProcessStarter starter, Path directory) {
        this.directory = directory;
        this.supervisor =
                new ProcessSupervisor(
                        new BuildStamp(
                                "relay",
                                directory.resolve("build"),
                                starter,
                                () -> Long.toString(running().pid())),
                        directory,
                        variables -> starter.startRelay(directory, variables),
                        _ -> LOG.log(Level.WARNING, "the relay crashed; restarting it"));
    }

    /// Takes the next step in starting or replacing the relay, without waiting for it.
    ///
    /// @return whether a relay is forwarding
    public boolean ensure() throws IOException {
        if (supervisor.isStarting() || !Relay.isRunning(directory)) {
            return supervisor.start(Duration.ZERO);
        }
        if (supervisor.prepareReplacement()) {
            try {
                running().destroy(); // on a signal, it leaves its session table for the next one
                supervisor.release();
            } catch (IOException e) {
                supervisor.replacementFailed(e);
            }
        }
        return true;
    }

    private ProcessHandle running() throws IOException {
        Path table = directory.resolve("indices");
        return Processes.lockHolder(table)
                .orElseThrow(
                        () -> new IOException("cannot find the process that has locked " + table));
    }

    /// Why the relay is still outdated; null if it is not.
    public @Nullable Finding problem() {
        return Files.exists(directory.resolve("members")) ? supervisor.problem() : null;
    }
}
