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
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.NodeNetwork;
import warren.agent.process.BuildStamp;
import warren.agent.process.FreezeWatch;
import warren.agent.process.ProcessReplacer;
import warren.agent.process.ProcessStarter;
import warren.control.Finding;
import warren.net.DeviceConfig;
import warren.net.DeviceState;
import warren.net.KeyChange;
import warren.tunnel.DetachedProcess;
import warren.tunnel.uapi.ParsedPeers;
import warren.tunnel.uapi.TunnelCounters;
import warren.tunnel.uapi.UapiClient;

/// The device of `warren wireguard IFACE`: a separate process that is controlled through its UAPI
/// socket, and started if nothing listens there. A process that is frozen or has another
/// build is replaced.
public final class UserspaceTunnel implements Tunnel {
    private static final Logger LOG = System.getLogger(UserspaceTunnel.class.getName());

    /// How long one call waits for the process to start. The process is left running afterwards:
    /// the machine may be slow, and a second process would only make it slower.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ProcessStarter processes;
    private final Path socketDirectory;
    private final Path errors;
    private final Duration timeout;
    private final ProcessReplacer replacer;
    private final FreezeWatch freezes;
    private final ParsedPeers parsedPeers = new ParsedPeers();
    private volatile String interfaceName;

    /// @param launcher the command that runs Warren, to which a subcommand is appended
    /// @param socketDirectory where the device has its UAPI socket
    /// @param errors the file for the process's error output
    public UserspaceTunnel(
            String interfaceName, List<String> launcher, Path socketDirectory, Path errors) {
        this(
                interfaceName,
                new ProcessStarter(launcher, System.getenv()),
                socketDirectory,
                errors,
                TIMEOUT);
    }

    UserspaceTunnel(
            String interfaceName,
            ProcessStarter processes,
            Path socketDirectory,
            Path errors,
            Duration timeout) {
        this(ProcessStarter.TUNNEL, interfaceName, processes, socketDirectory, errors, timeout);
    }

    private UserspaceTunnel(
            String role,
            String interfaceName,
            ProcessStarter processes,
            Path socketDirectory,
            Path errors,
            Duration timeout) {
        this.interfaceName = interfaceName;
        this.processes = processes;
        this.errors = errors;

        this.socketDirectory = socketDirectory;
        Path stampFile = errors.resolveSibling(role + ".build");
        BuildStamp stamp = new BuildStamp(role, stampFile, processes, this::socketIdentity);
        this.timeout = timeout;
        this.freezes = new FreezeWatch(role, System::nanoTime);
        this.replacer =
                new ProcessReplacer(
                        stamp,
                        socketDirectory,
                        variables -> {
                            Map<String, String> all = new HashMap<>(variables);
                            all.put(DetachedProcess.ALIAS_VARIABLE, Kernel.ALIAS);
                            return processes.startTunnel(role, interfaceName(), all, errors);
                        },
                        warning -> LOG.log(Level.WARNING, "{0}", warning));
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
    public Tunnel forDevices() {
        String role = ProcessStarter.GATEWAY;
        Path log = errors.resolveSibling(role + ".log");
        return new UserspaceTunnel(
                role, NodeNetwork.DEVICE_LINK, processes, socketDirectory, log, timeout);
    }

    @Override
    public void use(String name) {
        interfaceName = name;
    }

    @Override
    public boolean isStarting() {
        return replacer.isStarting();
    }

    @Override
    public boolean isReplacing() {
        return replacer.isReplacing();
    }

    @Override
    public @Nullable Finding replacementProblem() {
        Finding outdated = replacer.problem();
        return outdated != null ? outdated : freezes.problem();
    }

    @Override
    public Found ensure() throws IOException {
        if (isStarting() || !answers()) {
            start();
        } else if (replacer.prepareReplacement()) {
            handOver();
        } else {
            return Found.RUNNING;
        }
        return Found.STARTED;
    }

    private void start() throws IOException {
        if (!replacer.start(timeout)) {
            throw new IOException("the tunnel is still starting, and traffic waits for it");
        }
        LOG.log(Level.INFO, "tunnel started interface={0} kind=userspace", interfaceName);
    }

    private void handOver() throws IOException {

        DeviceState state = state();
        try {
            Files.deleteIfExists(socket());
            replacer.release();
            start();
            DeviceTransfer.restore(state, this);
        } finally {
            state.destroy();
        }
    }

    /// Each process creates a new socket.
    private String socketIdentity() throws IOException {
        return Files.getAttribute(socket(), "unix:ino") + " " + Files.getLastModifiedTime(socket());
    }

    private boolean answers() {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(socket()));
        } catch (IOException _) {
            // No socket, or a stale one from a process that has exited.
            return false;
        }
    }

    @Override
    public @Nullable TunnelCounters counters() {
        try {
            return new UapiClient(socket()).counters();
        } catch (IOException _) { // not running, or an earlier release
            return null;
        }
    }

    @Override
    public DeviceState state() throws IOException {
        try {
            return new UapiClient(socket()).get(parsedPeers);
        } catch (IOException e) {
            killIfFrozen();
            throw e;
        }
    }

    /// The interface disappears with the process, and that event leads to a call of [#ensure].
    private void killIfFrozen() {
        Optional<ProcessHandle> stopped = StoppedTunnel.find(interfaceName, socket());
        try {
            if (stopped.isPresent()) {
                freezes.await(stopped.get());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void apply(DeviceConfig change) throws IOException {
        new UapiClient(socket()).set(change);
    }

    @Override
    public boolean rotate(KeyChange change) {
        try {
            new UapiClient(socket()).rotate(change);
            return true;
        } catch (IOException e) { // a process of an earlier release closes the connection
            LOG.log(
                    Level.WARNING,
                    "tunnel cannot keep its sessions across a key change reason={0}",
                    e.getMessage());
            return false;
        }
    }

    /// The process exits when its socket is removed, which deletes its interface.
    @Override
    public void remove() throws IOException {
        replacer.cancel();
        Files.deleteIfExists(socket());
    }

    private Path socket() {
        return socketDirectory.resolve(interfaceName + ".sock");
    }
}
