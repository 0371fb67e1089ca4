// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.linux.Processes;
import warren.tunnel.ServiceProcess;
import warren.websocket.Settings;
import warren.websocket.WebSocketProcess;

/// Keeps a [ServiceProcess] of the agent's build running. Confined to one thread, except for
/// [#problem].
public final class ServiceSupervisor {
    private static final Logger LOG = System.getLogger(ServiceSupervisor.class.getName());

    private final Path lock;
    private final Path settings;
    private final ProcessSupervisor supervisor;
    private final FreezeWatch freezes;

    /// The process that held the lock when [#ensure] began. The process may exit at any moment, for
    /// example because its port has changed.
    private Optional<ProcessHandle> holder = Optional.empty();

    /// @param command the process's subcommand
    /// @param lock the file that it has locked
    /// @param settings the file that exists while it is wanted
    private ServiceSupervisor(
            ProcessStarter starter, String command, Path directory, String lock, String settings) {
        this.lock = directory.resolve(lock);
        this.settings = directory.resolve(settings);
        this.freezes = new FreezeWatch(command, System::nanoTime);
        this.supervisor =
                new ProcessSupervisor(
                        new BuildStamp(
                                command,
                                directory.resolve("build"),
                                starter,
                                () -> Long.toString(running().pid())),
                        directory,
                        variables -> starter.startService(command, directory, variables),
                        _ -> LOG.log(Level.WARNING, "the {0} crashed; restarting it", command));
    }

    public static ServiceSupervisor relay(ProcessStarter starter, Path directory) {
        return new ServiceSupervisor(starter, "relay", directory, "indices", "members");
    }

    public static ServiceSupervisor webSocket(ProcessStarter starter, Path directory) {
        return new ServiceSupervisor(
                starter, "websocket", directory, WebSocketProcess.LOCK, Settings.FILE);
    }

    /// Takes the next step in starting or replacing the process, without waiting for it.
    ///
    /// @return whether a process is serving
    public boolean ensure() throws IOException {
        holder = findHolder();
        holder.ifPresent(freezes::check);
        if (supervisor.isStarting() || (holder.isEmpty() && !ServiceProcess.isLocked(lock))) {
            return supervisor.start(Duration.ZERO);
        }
        if (supervisor.prepareReplacement()) {
            try {
                running().destroy(); // on a signal, a relay leaves its session table for the next
                supervisor.release();
            } catch (IOException e) {
                supervisor.replacementFailed(e);
            }
        }
        return true;
    }

    /// Also empty if the process runs in another PID namespace.
    private Optional<ProcessHandle> findHolder() throws IOException {
        return Files.exists(lock) ? Processes.lockHolder(lock) : Optional.empty();
    }

    private ProcessHandle running() throws IOException {
        return findHolder()
                .or(() -> holder)
                .orElseThrow(
                        () -> new IOException("cannot find the process that has locked " + lock));
    }

    /// Why the process is still outdated, or was recently killed; null if neither applies.
    public @Nullable Finding problem() {
        Finding outdated = Files.exists(settings) ? supervisor.problem() : null;
        return outdated != null ? outdated : freezes.problem();
    }
}
