// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.Kernel;
import warren.agent.process.BuildStamp;
import warren.agent.process.ProcessStarter;
import warren.net.DeviceConfig;
import warren.net.DeviceState;
import warren.tunnel.DetachedProcess;
import warren.tunnel.Standby;
import warren.tunnel.TunnelStarter;
import warren.tunnel.uapi.UapiClient;

/// The device of `warren wireguard IFACE`, a process of its own that is started when nobody answers
/// at its socket, and driven through that socket. A process of another build is replaced.
public final class UserspaceTunnel implements Tunnel {
    private static final Logger LOG = System.getLogger(UserspaceTunnel.class.getName());

    /// How long one call waits for a process that starts. It goes on starting afterwards: a machine
    /// may be slow, and a second process would only make it slower.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ProcessStarter processes;
    private final BuildStamp stamp;
    private final Path socketDirectory;
    private final Path errors;
    private final Duration patience;
    private volatile String interfaceName;

    /// Set while a new process loads and the outdated one still carries the traffic.
    private volatile @Nullable Standby standby;

    private final TunnelStarter starter =
            new TunnelStarter(this::start, warning -> LOG.log(Level.WARNING, "{0}", warning));

    /// @param launcher the command that, given a command's words, runs Warren
    /// @param socketDirectory where the device has its UAPI socket
    /// @param errors takes what goes wrong in the device's process
    public UserspaceTunnel(
            String interfaceName, List<String> launcher, Path socketDirectory, Path errors) {
        this(
                interfaceName,
                new ProcessStarter(launcher, System.getenv()),
                socketDirectory,
                errors,
                PATIENCE);
    }

    UserspaceTunnel(
            String interfaceName,
            ProcessStarter processes,
            Path socketDirectory,
            Path errors,
            Duration patience) {
        this.interfaceName = interfaceName;
        this.processes = processes;
        this.socketDirectory = socketDirectory;
        this.errors = errors;
        this.patience = patience;
        this.stamp =
                new BuildStamp(
                        "tunnel",
                        errors.resolveSibling("tunnel.build"),
                        processes,
                        this::socketIdentity);
    }

    @Override
    public String kind() {
        return "userspace";
    }

    @Override
    public boolean holdsEndpoints() {
        return true;
    }

    @Override
    public String interfaceName() {
        return interfaceName;
    }

    @Override
    public void use(String name) {
        interfaceName = name;
    }

    @Override
    public boolean isStarting() {
        return standby == null && starter.isStarting();
    }

    @Override
    public boolean isReplacing() {
        return standby != null;
    }

    @Override
    public @Nullable String replacementProblem() {
        return stamp.problem();
    }

    @Override
    public Found ensure() throws IOException {
        if (!isStarting() && answers()) {
            Standby ready = prepareReplacement();
            if (ready == null) {
                return Found.RUNNING;
            }
            handOver(ready);
        } else {
            cancelReplacement();
            awaitStart();
        }
        return Found.STARTED;
    }

    private void awaitStart() throws IOException {
        if (!await(patience)) {
            throw new IOException("the tunnel is still starting, and traffic waits for it");
        }
        stamp.started();
        LOG.log(Level.INFO, "tunnel started interface={0} kind=userspace", interfaceName);
    }

    /// Starts a replacement if one is due. Does not wait, and leaves the running process alone.
    ///
    /// @return null unless it is ready to take over
    private @Nullable Standby prepareReplacement() throws IOException {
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

    private void handOver(Standby next) throws IOException {
        LOG.log(Level.INFO, "replacing the outdated tunnel build={0}", processes.build());
        DeviceState state = state();
        try {
            Files.deleteIfExists(socket());
            next.release();
            standby = null;
            awaitStart();
            DeviceTransfer.restore(state, this);
        } finally {
            state.destroy();
        }
    }

    private void cancelReplacement() throws IOException {
        Standby next = standby;
        if (next != null) {
            starter.cancel();
            standby = null;
            next.release();
        }
    }

    /// Each process creates its socket anew.
    private String socketIdentity() throws IOException {
        return Files.getAttribute(socket(), "unix:ino") + " " + Files.getLastModifiedTime(socket());
    }

    private boolean answers() {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(socket()));
        } catch (IOException _) {
            // No socket, or one left by a process that is gone: nobody is there.
            return false;
        }
    }

    private DetachedProcess start(Map<String, String> fallback) throws IOException {

        Map<String, String> variables = new HashMap<>(fallback);
        variables.put(DetachedProcess.ALIAS_VARIABLE, Kernel.ALIAS);
        Standby next = standby;
        if (next != null) {
            variables.putAll(next.variables());
        }
        return processes.startTunnel(interfaceName, variables, errors);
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

    @Override
    public DeviceState state() throws IOException {
        return new UapiClient(socket()).get();
    }

    @Override
    public void apply(DeviceConfig change) throws IOException {
        new UapiClient(socket()).set(change);
    }

    /// The device ends when its socket is removed, and takes its interface along.
    @Override
    public void remove() throws IOException {
        cancelReplacement();
        starter.cancel();
        Files.deleteIfExists(socket());
    }

    private Path socket() {
        return socketDirectory.resolve(interfaceName + ".sock");
    }
}
