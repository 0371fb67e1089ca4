// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Security;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import warren.agent.base.api.HttpApi;
import warren.agent.base.api.JsonServer;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.config.Settings.TunnelKind;
import warren.agent.base.store.AgentLock;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.engine.docker.ActivatedSocket;
import warren.agent.machine.configcheck.PortTable;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.kernel.Ipv6;
import warren.agent.machine.tunnel.KernelTunnel;
import warren.agent.machine.tunnel.Launcher;
import warren.agent.machine.tunnel.MigratingTunnel;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.UserspaceTunnel;
import warren.agent.node.Daemon;
import warren.agent.node.Teardown;
import warren.control.AgentClient;
import warren.linux.Processes;
import warren.tunnel.cipher.AeadChoice;
import warren.tunnel.cipher.NativeCurves;

/// `warren agent`: the node's daemon. Runs until SIGTERM or Ctrl-C. It then leaves the tunnel, the
/// routes and the containers as they are, so that traffic keeps flowing.
///
/// [#tearDown] removes those too.
public final class Agent {
    private static final Logger LOG = System.getLogger(Agent.class.getName());

    /// How long a stop may take. A pass of the reconcile loop may still be running; everything else
    /// stops at once.
    private static final int STOP_SECONDS = 10;

    private Agent() {}

    /// Call this before anything else in the process, even before reading a file.
    ///
    /// @throws IOException if no agent can run here; the message is the one line to print
    public static void prepare() throws IOException {
        if (!Processes.isRoot()) {
            throw new IOException("the agent creates interfaces and routes; run it as root");
        }
        Ipv6.ensure();
    }

    /// Runs the agent on the calling thread until the process is signalled to stop. Call [#prepare]
    /// first.
    ///
    /// @param verbose whether to log details that help only when something is wrong
    /// @throws IOException if the agent cannot start; the message is the one line to print
    public static void run(AgentConfig config, boolean verbose)
            throws IOException, InterruptedException {
        new PortTable(config).requireNoCollision(AgentConfig.FILE);
        Logs.configure(verbose);
        shortenDnsCache();
        CountDownLatch stopped = new CountDownLatch(1);
        try {
            CountDownLatch shutdown = onShutdown(stopped);
            run(config, AgentConfig.FILE, tunnel(config), () -> serveUntil(shutdown));
        } finally {
            stopped.countDown();
        }
    }

    private static void serveUntil(CountDownLatch shutdown) throws InterruptedException {
        notifySystemd();
        HeapTrimmer heap = new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc);
        while (!shutdown.await(HeapTrimmer.INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
            heap.trim();
        }
    }

    /// Disconnects this host and keeps its state, from which the next agent resumes.
    ///
    /// @throws IOException if an agent is running, or something could not be removed
    public static void tearDown() throws IOException {
        if (!Processes.isRoot()) {
            throw new IOException("teardown removes interfaces and routes; run it as root");
        }
        Logs.configure(false);
        AgentConfig config = AgentConfig.standard(); // links are found by alias, not by name
        Path run = privateDirectory(config.runDirectory());
        try (AgentLock _ =
                AgentLock.take(
                        run.resolve(AgentClient.LOCK),
                        "stop the agent first (`systemctl stop warren-docker.socket warren`); it is running")) {
            Teardown.run(
                    new LinuxHost(KernelTunnel.open(config.interfaceName())),
                    config,
                    new NodeFiles(StateDirectory.open(config.stateDirectory())));
        }
    }

    /// Shortens the JDK's DNS cache. A node without reachable peers resolves its seeds again every
    /// few seconds; the JDK would repeat an old answer for 30 s, and an old failure for 10 s.
    private static void shortenDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "5");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static <E extends Exception> void run(
            AgentConfig config, Path configFile, Tunnel tunnel, Work<E> whileRunning)
            throws IOException, E {
        Path run = privateDirectory(config.runDirectory());
        try (AgentLock lock = AgentLock.take(run.resolve(AgentClient.LOCK))) {
            if (AeadChoice.allowsLibcrypto(System.getenv(AeadChoice.VARIABLE))) {
                CurveChoice.choose(run, NativeCurves::install);
            }
            NodeFiles files = new NodeFiles(StateDirectory.open(config.stateDirectory()));
            try (Daemon daemon = new Daemon(new LinuxHost(tunnel), config, configFile, files)) {
                daemon.start();
                try (JsonServer _ = HttpApi.start(daemon, config.socket(), lock::restore);
                        Closeable _ = ActivatedSocket.start()) {
                    LOG.log(Level.INFO, "agent ready socket={0}", config.socket());
                    whileRunning.run();
                }
            }
        }
    }

    /// Tells systemd, if it started the agent, that dependent services can start. Docker needs the
    /// agent to set up its containers' network.
    private static void notifySystemd() throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            int code =
                    new ProcessBuilder("systemd-notify", "--ready").inheritIO().start().waitFor();
            if (code != 0) {
                throw new IOException("systemd-notify exited with code " + code);
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot notify systemd that the agent is ready: {0}",
                    e.getMessage());
        }
    }

    /// Runs an agent without a cluster while `visitor` calls its API, to train the build's AOT
    /// cache. Needs no root, and changes nothing but the directories of `config`.
    public static void rehearse(AgentConfig config, Runnable visitor) throws IOException {
        Logs.configure(false);
        Path noFile = config.runDirectory().resolve("agent.conf");
        run(config, noFile, KernelTunnel.open(config.interfaceName()), visitor::run);
    }

    /// Runs once the agent is ready. The agent stops when it returns.
    private interface Work<E extends Exception> {
        void run() throws E;
    }

    /// The kernel's WireGuard if it has one, unless the configuration selects an implementation.
    private static Tunnel tunnel(AgentConfig config) throws IOException {
        Tunnel userspace =
                new UserspaceTunnel(
                        config.interfaceName(),
                        Launcher.ofThisProcess(),
                        config.tunnelDirectory(),
                        config.runDirectory().resolve("tunnel.log"));
        KernelTunnel kernel = KernelTunnel.open(config.interfaceName());
        if (config.get(Settings.TUNNEL) == TunnelKind.USERSPACE) {
            return new MigratingTunnel(userspace, kernel);
        }
        try {
            kernel.checkSupport();
            return new MigratingTunnel(kernel, userspace);
        } catch (IOException e) {
            if (config.get(Settings.TUNNEL) == TunnelKind.KERNEL) {
                throw new IOException(
                        AgentConfig.FILE
                                + " says `tunnel = kernel`, and this kernel has no WireGuard: "
                                + e.getMessage(),
                        e);
            }
            LOG.log(Level.INFO, "no WireGuard in this kernel reason={0}", e.getMessage());
            return userspace;
        }
    }

    private static Path privateDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        return directory;
    }

    /// Returns a latch that opens when the process is signalled to stop. The process then waits for
    /// `stopped`.
    private static CountDownLatch onShutdown(CountDownLatch stopped) {
        CountDownLatch shutdown = new CountDownLatch(1);
        Runnable hook =
                () -> {
                    shutdown.countDown();
                    waitFor(stopped);
                };
        Runtime.getRuntime().addShutdownHook(new Thread(hook, "shutdown"));
        return shutdown;
    }

    private static void waitFor(CountDownLatch stopped) {
        try {
            if (!stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Level.WARNING, "agent did not stop in time");
            }
        } catch (InterruptedException _) {
            // The process is exiting, and nothing interrupts a shutdown hook.
        }
    }
}
