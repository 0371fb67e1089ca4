// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;
import warren.tunnel.confine.Role;
import warren.tunnel.files.ServiceFiles;
import warren.websocket.ProcessSettings;
import warren.websocket.WebSocketProcess;

/// Finds a running [ServiceProcess], and starts or replaces it for its [ServiceSupervisor].
/// Confined to one thread, except for [#problem].
public final class ServiceInstance {
    private static final Logger LOG = System.getLogger(ServiceInstance.class.getName());

    private final Path lock;
    private final Path settings;
    private final ProcessReplacer replacer;
    private final FreezeWatch freezes;

    /// The process that held the lock when [#ensure] began. The process may exit at any moment, for
    /// example because its port has changed.
    private Optional<ProcessHandle> holder = Optional.empty();

    /// @param lock the file that the process has locked
    /// @param settings the file that exists while it is wanted
    private ServiceInstance(
            ProcessStarter starter, Role role, Path directory, String lock, String settings) {
        this.lock = directory.resolve(lock);
        this.settings = directory.resolve(settings);
        this.freezes = new FreezeWatch(role.toString(), System::nanoTime);
        BuildStamp.Instance pid = () -> Long.toString(running().pid());
        this.replacer =
                new ProcessReplacer(
                        new BuildStamp(
                                role, directory.resolve("build"), starter, pid, System::nanoTime),
                        directory,
                        variables -> starter.startService(role, directory, variables),
                        _ -> LOG.log(Level.WARNING, "the {0} crashed; restarting it", role));
    }

    public static ServiceInstance relay(ProcessStarter starter, Path directory) {
        return new ServiceInstance(starter, Role.RELAY, directory, "indices", "members");
    }

    public static ServiceInstance webSocket(ProcessStarter starter, Path directory) {
        return new ServiceInstance(
                starter, Role.WEBSOCKET, directory, WebSocketProcess.LOCK, ProcessSettings.FILE);
    }

    /// Takes the next step in starting or replacing the process, without waiting for it.
    ///
    /// @return whether a process is serving
    public boolean ensure() throws IOException {
        holder = ServiceFiles.lockHolder(lock);
        holder.ifPresent(freezes::check);
        if (replacer.isStarting() || (holder.isEmpty() && !ServiceFiles.isLocked(lock))) {
            return replacer.start(Duration.ZERO);
        }
        if (replacer.prepareReplacement()) {
            try {
                running().destroy(); // on a signal, a relay leaves its session table for the next
                replacer.release();
            } catch (IOException e) {
                replacer.replacementFailed(e);
            }
        }
        return true;
    }

    private ProcessHandle running() throws IOException {
        return ServiceFiles.lockHolder(lock)
                .or(() -> holder)
                .orElseThrow(
                        () -> new IOException("cannot find the process that has locked " + lock));
    }

    /// Why the process is still outdated, or was recently killed; null if neither applies.
    public @Nullable Diagnosis problem() {
        Diagnosis outdated = Files.exists(settings) ? replacer.problem() : null;
        return outdated != null ? outdated : freezes.problem();
    }
}
