// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.process.BuildStamp;
import warren.agent.machine.process.FreezeWatch;
import warren.agent.machine.process.ProcessReplacer;
import warren.agent.machine.process.ProcessStarter;
import warren.control.Diagnosis;
import warren.linux.errno.Errno;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.KeyChange;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.DetachedProcess;
import warren.tunnel.confine.Role;
import warren.tunnel.files.TimestampFiles;
import warren.tunnel.files.UnixSockets;
import warren.tunnel.uapi.ParsedPeers;
import warren.tunnel.uapi.TunnelCounters;
import warren.tunnel.uapi.UapiClient;
import warren.tunnel.uapi.UapiException;
import warren.wireguard.X25519;

/// The tunnel of `warren wireguard IFACE`: a separate process that is controlled through its UAPI
/// socket, and started if nothing listens there. A process that is frozen or has another
/// build is replaced, and so is one that must change its port after it has given up root.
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

    /// The port for which the next [#ensure] starts a new process; 0 if there is none.
    private volatile int pendingPort;

    /// Whether another program holds the wanted port. Passes then end before they restore routes,
    /// so an outdated process stays, and goes on carrying traffic on its earlier port.
    private boolean portInUse;

    /// @param launcher the command that runs Warren, to which a subcommand is appended
    /// @param socketDirectory where the tunnel has its UAPI socket
    /// @param errors the file for the process's error output
    public UserspaceTunnel(
            String interfaceName, List<String> launcher, Path socketDirectory, Path errors) {
        this(
                Role.TUNNEL,
                interfaceName,
                new ProcessStarter(launcher, System.getenv()),
                socketDirectory,
                errors,
                TIMEOUT);
    }

    UserspaceTunnel(
            Role role,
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
        BuildStamp stamp =
                new BuildStamp(role, stampFile, processes, this::socketIdentity, System::nanoTime);
        this.timeout = timeout;
        this.freezes = new FreezeWatch(role.toString(), System::nanoTime);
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
        Role role = Role.GATEWAY;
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
        return pendingPort != 0 || replacer.isReplacing();
    }

    @Override
    public @Nullable Diagnosis replacementProblem() {
        Diagnosis outdated = replacer.problem();
        return outdated != null ? outdated : freezes.problem();
    }

    @Override
    public Found ensure() throws IOException {
        int port = pendingPort;
        pendingPort = 0;
        if (isStarting() || !UnixSockets.isListening(socket())) {
            start();
        } else if (port != 0) {
            restartOn(port);
        } else if (!portInUse && replacer.prepareReplacement()) {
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
        InterfaceState state = state();
        try {
            Files.deleteIfExists(socket());
            replacer.release();
            start();
            InterfaceTransfer.restore(state, this);
        } finally {
            state.destroy();
        }
    }

    /// The two processes cannot overlap as in an upgrade, because they have the same systemd unit.
    private void restartOn(int port) throws IOException {
        InterfaceState state = state();
        try {
            remove();
            start();
            // A compromised tunnel could ask for this restart, so it must not choose the mark.
            InterfaceTransfer.restore(
                    new InterfaceState(state.privateKey(), port, 0, state.peers()), this);
        } finally {
            state.destroy();
        }
    }

    /// Each process creates a new socket.
    private String socketIdentity() throws IOException {
        return Files.getAttribute(socket(), "unix:ino") + " " + Files.getLastModifiedTime(socket());
    }

    @Override
    public @Nullable TunnelCounters counters() {
        try {
            return new UapiClient(socket()).counters();
        } catch (IOException _) { // not running
            return null;
        }
    }

    @Override
    public InterfaceState state() throws IOException {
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
    public void apply(InterfaceConfig change) throws IOException {
        try {
            new UapiClient(socket()).set(change);
            portInUse &= change.listenPort() == null;
        } catch (UapiException e) {
            portInUse = e.errno() == Errno.EADDRINUSE;
            if (portInUse && replacer.isReplacing()) {
                replacer.cancel();
            }
            Integer port = change.listenPort();
            if (e.errno() != Errno.EPERM || port == null || !applyExceptPort(change, port)) {
                throw e;
            }
        }
    }

    /// A process that has given up root refuses a new port. This method applies the rest of the
    /// change, and leaves the port to the process that the next [#ensure] starts.
    ///
    /// @return false if the port was not the reason for the refusal
    private boolean applyExceptPort(InterfaceConfig change, int port) throws IOException {
        InterfaceState state = state();
        state.destroy();
        if (state.listenPort() == 0 || state.listenPort() == port) {
            return false;
        }
        new UapiClient(socket()).set(change.withListenPort(state.listenPort()));
        pendingPort = port;
        return true;
    }

    @Override
    public boolean rotate(KeyChange change) {
        try {
            PrivateKey next = change.privateKey();
            PublicKey previous = next == null ? null : publicKey();
            new UapiClient(socket()).rotate(change);
            if (next != null && previous != null) {
                renameTimestamps(previous, new X25519().publicKey(next));
            }
            return true;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "tunnel cannot keep its sessions across a key change reason={0}",
                    e.getMessage());
            return false;
        }
    }

    private @Nullable PublicKey publicKey() throws IOException {
        InterfaceState state = state();
        try {
            return state.privateKey() == null ? null : new X25519().publicKey(state.privateKey());
        } finally {
            state.destroy();
        }
    }

    private static void renameTimestamps(PublicKey from, PublicKey to) {
        try {
            TimestampFiles.rename(TimestampFiles.DIRECTORY, from, to);
        } catch (IOException e) { // matters only if the clock is set back across a restart
            LOG.log(
                    Level.WARNING,
                    "cannot rename the handshake timestamps reason={0}",
                    e.toString());
        }
    }

    /// The process exits when its socket is removed, which deletes its interface.
    @Override
    public void remove() throws IOException {
        pendingPort = 0;
        replacer.cancel();
        Files.deleteIfExists(socket());
    }

    private Path socket() {
        return socketDirectory.resolve(interfaceName + ".sock");
    }
}
