// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.JsonServer;
import warren.agent.base.api.RequestBodies;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.dns.ResolverFiles;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.Kernel;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.WorkerRoles;
import warren.agent.naming.discovery.OwnDescriptions;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.ClusterDescriptor;
import warren.control.Diagnosis;
import warren.control.DockerNetwork;
import warren.control.Outcome;
import warren.control.Placement;
import warren.control.Routes;
import warren.control.WorkerRights;

/// The Docker integration. Once enabled, it creates Warren's networks in Docker and serves the
/// driver. Public methods are called from any thread.
public final class DockerEngine implements AutoCloseable, Feature {
    private static final Logger LOG = System.getLogger(DockerEngine.class.getName());

    /// The name of the default network and of the driver, which Docker finds by its socket's name.
    static final String NAME = "warren";

    static final Path PLUGIN = Path.of("/run/docker/plugins/" + NAME + ".sock");

    /// This directory is private, so that only root can connect. It is under `/run/docker`, which
    /// the Docker snap's AppArmor profile allows.
    private static final Path SOCKET_DIRECTORY = Path.of("/run/docker", NAME);

    static final Path SOCKET = SOCKET_DIRECTORY.resolve("driver.sock");

    private final Host host;
    private final Executor background = Executors.newVirtualThreadPerTaskExecutor();
    private final NodeFiles files;
    private final ClusterDescriptor cluster;
    private final Attachments attachments;
    private final OwnDescriptions descriptions;
    private final List<String> served;
    private final GossipLoop gossip;
    private final DockerNetworks networks;
    private final DockerPlugin plugin;
    private final DockerApi docker;
    private final KeptRules kept;
    private final StrandedContainers stranded;

    /// Held while the driver is enabled, disabled or stopped.
    private final ReentrantLock lock = new ReentrantLock();

    /// @param loop runs the watch
    private record Driver(JsonServer server, DockerWatch watch, Loop loop) {}

    /// Null unless the driver is being served. Replaced under the lock.
    private volatile @Nullable Driver driver;

    public DockerEngine(NodeCore core, Attachments attachments, OwnDescriptions descriptions)
            throws IOException {
        this.descriptions = descriptions;
        this.served = core.config().get(Settings.DISCOVERY);
        this.gossip = core.gossip();
        this.host = core.host();
        this.files = core.files();
        this.kept =
                new KeptRules(files.directory(), RuntimeBackup.in(core.config().runDirectory()));
        this.cluster = core.cluster();
        this.attachments = attachments;
        Path apiSocket = core.config().get(Settings.DOCKER_SOCKET).orElse(null);
        this.docker = new DockerClient(apiSocket, System.getenv("DOCKER_HOST"), host);
        this.stranded = new StrandedContainers(docker, files.directory());
        this.networks = new DockerNetworks(docker, cluster, gossip.networks());
        LeaseMatcher leases = new LeaseMatcher(docker, background, LeaseMatcher.INSPECT_TIMEOUT);
        this.plugin =
                new DockerPlugin(
                        attachments, cluster, leases, gossip.networks()::isInternal, background);
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.ENABLE_DOCKER, _ -> enable());
        registry.addRoute(Routes.DISABLE_DOCKER, _ -> disable());
        registry.addFindings(Check.CONTAINERS, this::markerProblems);
        registry.addFinding(Check.CONTAINERS, this::strandedProblem);
        registry.addFindings(Check.CONTAINERS, this::unknownNetworks);
        registry.addFindings(Check.CONTAINERS, this::problems);
        registry.addFindings(Check.CONTAINERS, this::ruleProblems);
    }

    /// Starts the driver if Docker is enabled.
    public void start() throws IOException {
        if (files.isDockerEnabled()) {
            locked(this::serve);
        }
    }

    /// Creates the networks in Docker, and connects the containers that have lost them. Idempotent.
    private Outcome<DockerNetwork> enable() throws IOException {
        var reconnected = new AtomicBoolean();
        boolean changed =
                withDriver(
                        () -> {
                            stranded.disconnectRunning(() -> DockerWatch.held(attachments));
                            networks.reconcile();
                            files.enableDocker(true);
                            notifyWatch(DockerWatch::dockerIsActive);
                            reconnected.set(
                                    stranded.reconnect(() -> DockerWatch.held(attachments)));
                        });
        var network =
                new DockerNetwork(
                        NAME,
                        cluster.network().toString(),
                        alternativeNetwork(),
                        Stream.ofNullable(strandedProblem()).toList());
        return new Outcome<>(network, changed || reconnected.get());
    }

    /// Null unless this node is a worker that may not use the default network.
    private @Nullable String alternativeNetwork() {
        WorkerRights rights = WorkerRoles.rights(gossip.view().own(), gossip.networks().table());
        return rights == null || rights.networks().contains(NAME)
                ? null
                : rights.networks().getFirst();
    }

    private @Nullable Diagnosis strandedProblem() {
        return stranded.problem(gossip.view().own().isWorker());
    }

    /// Removes all of Warren's networks from Docker.
    @CanIgnoreReturnValue
    private Outcome<DockerNetwork> disable() throws IOException {
        boolean changed =
                withDriver(
                        () -> {
                            networks.removeAll();
                            files.enableDocker(false);
                            // Stopped containers still exist, and keep their names.
                            attachments.setContents(EngineContents.UNKNOWN);
                            for (String key : DockerWatch.held(attachments)) {
                                attachments.release(key);
                            }
                        });
        return new Outcome<>(
                new DockerNetwork(NAME, cluster.network().toString(), null, List.of()), changed);
    }

    /// Reconciles the networks soon, if Docker is enabled and running. Does not block.
    public void wake() {
        notifyWatch(DockerWatch::networksChanged);
    }

    /// Reconciles the networks before it returns, if Docker is enabled.
    void reconcileNow() throws IOException {
        locked(
                () -> {
                    if (driver != null) {
                        networks.reconcile();
                    }
                });
    }

    /// The networks in this node's Docker. Empty unless Docker is enabled.
    List<LocalNetwork> localNetworks() throws IOException {
        return driver == null ? List.of() : networks.list();
    }

    /// The problems of Warren's networks in Docker, by network name. Empty unless Docker is
    /// enabled.
    Map<String, Diagnosis> networkProblems() {
        return driver == null ? Map.of() : networks.problems();
    }

    public List<Diagnosis> problems() {
        Driver now = driver;
        if (now == null) {
            return List.of();
        }
        Diagnosis disconnected = now.watch.connectionProblem();
        return disconnected != null
                ? List.of(disconnected)
                : now.watch.discoveryProblems(discovery());
    }

    /// Empty until the first sync, which may bring the missing networks.
    private List<Diagnosis> unknownNetworks() {
        List<LocalNetwork> local = driver == null ? List.of() : networks.lastSeen();
        return gossip.names().isCurrent() ? discovery().problems(local) : List.of();
    }

    private DiscoverySetting discovery() {
        return new DiscoverySetting(gossip.view().own().name(), served, gossip.networks().table());
    }

    /// Describes a Docker container on this node that Warren's DNS does not know by this name.
    /// Blocks for requests to Docker unless a running container has exactly this name.
    public Placement placement(String containerName) {
        Driver now = driver;
        Placement found = now == null ? Placement.NONE : now.watch.placements().find(containerName);
        String name = Objects.requireNonNullElse(found.name(), containerName);
        return stranded.names().contains(name)
                ? new Placement(Placement.Kind.OTHER, null, Placement.State.STRANDED, name, null)
                : found;
    }

    /// The files by which a running Docker container resolves names. Does not block.
    public ResolverFiles resolverFiles(String containerName) {
        Driver now = driver;
        return now == null ? ResolverFiles.UNKNOWN : now.watch.resolverFiles(containerName);
    }

    /// A note for `doctor` if Docker is running but not enabled; otherwise null. That is not a
    /// problem, because the node may connect only another engine's containers.
    public @Nullable CheckResult notEnabled() {
        try {
            if (driver != null || docker.daemons().isEmpty()) {
                return null;
            }
        } catch (IOException _) {
            return null; // without /proc, other checks fail
        }
        return CheckResult.inconclusive(
                "Docker",
                "is running, but has no network `warren`; to create it, run `warren docker enable`");
    }

    private List<Diagnosis> ruleProblems() {
        Driver now = driver;
        return now == null ? List.of() : now.watch.ruleProblems(host.nanoTime());
    }

    /// Without its marker file the Docker driver is not served. Docker's containers stay connected,
    /// but cannot be restarted.
    private List<Diagnosis> markerProblems() {
        Path marker = files.directory().path(NodeFiles.DOCKER);
        // Only Docker attaches containers without identifying their namespace.
        if (attachments.all().stream().noneMatch(Container::isDocker) || Files.exists(marker)) {
            return List.of();
        }
        return List.of(DockerProblems.markerMissing(marker));
    }

    private void notifyWatch(Consumer<DockerWatch> message) {
        Driver now = driver;
        if (now != null) {
            message.accept(now.watch);
        }
    }

    private void wakeLoop() {
        Driver now = driver;
        if (now != null) {
            now.loop.offer(() -> now.loop.dueBy(host.nanoTime()));
        }
    }

    private void identifyGatewayBridge() throws IOException {
        for (LocalNetwork network : networks.lastSeen()) {
            if (network.name().equals(DockerBridge.NAME)
                    && !network.bridge().equals(DockerBridge.NAME)) {
                try (Kernel kernel = host.openKernel()) {
                    DockerBridge.identify(kernel, network.bridge());
                }
            }
        }
    }

    /// Does not wait for the lock, whose holder may be waiting for the loop to stop.
    private boolean reconcileNetworks() throws IOException {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            if (driver != null && files.isDockerEnabled()) {
                try {
                    networks.reconcileOrFail();
                } finally {
                    identifyGatewayBridge(); // also if Docker has refused one network
                }
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// Serves the driver during `work`, and afterwards only if Docker is enabled.
    ///
    /// @return whether anything has changed
    private boolean withDriver(Loop.Task work) throws IOException {
        Installed before = installed(); // install nothing if Docker is unreachable
        locked(
                () -> {
                    try {
                        serve();
                        work.run();
                    } finally {
                        if (!files.isDockerEnabled()) {
                            stop();
                        }
                    }
                });
        return hasChanged(before);
    }

    /// What enabling and disabling can change.
    private record Installed(boolean enabled, Set<String> networkIds) {}

    private Installed installed() throws IOException {
        return new Installed(files.isDockerEnabled(), networks.ids());
    }

    private boolean hasChanged(Installed before) {
        try {
            return !installed().equals(before);
        } catch (IOException _) { // Docker has stopped since, but the request has succeeded
            return true;
        }
    }

    /// Call before the node leaves its cluster.
    ///
    /// @param force whether to continue if Docker's networks cannot be removed
    public void leave(boolean force) throws IOException {
        if (!files.isDockerEnabled()) {
            return;
        }
        try {
            locked(stranded::rememberAll);
            disable();
        } catch (IOException e) {
            if (!force) {
                throw e;
            }
            LOG.log(Level.WARNING, "Docker networks not removed reason={0}", e.getMessage());
            close();
        }
    }

    @Override
    public void close() throws IOException {
        locked(this::stop);
    }

    private void locked(Loop.Task work) throws IOException {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    private void serve() throws IOException {
        if (driver == null) {
            DockerWatch watch =
                    new DockerWatch(
                            docker,
                            attachments,
                            descriptions,
                            kept,
                            background,
                            this::wakeLoop,
                            this::reconcileNetworks);
            Files.createDirectories(SOCKET_DIRECTORY);
            Files.setPosixFilePermissions(
                    SOCKET_DIRECTORY, PosixFilePermissions.fromString("rwx------"));
            JsonServer server =
                    JsonServer.start(
                            SOCKET, DockerPlugin.BODY_LIMIT, routing -> routing.any(this::answer));
            Loop loop = host.loop("docker", watch);
            driver = new Driver(server, watch, loop);
            loop.start();
        }
        if (isHeldBySystemd()) {
            return;
        }
        Files.createDirectories(PLUGIN.getParent());
        Files.deleteIfExists(PLUGIN);
        Files.createSymbolicLink(PLUGIN, SOCKET);
    }

    /// False also if something has removed systemd's socket file, such as an agent run by hand.
    private static boolean isHeldBySystemd() throws IOException {
        return ActivatedSocket.inherited() != null
                && Files.exists(PLUGIN)
                && !Files.isSymbolicLink(PLUGIN);
    }

    private void stop() throws IOException {
        Driver now = driver;
        if (now == null) {
            return;
        }
        if (!isHeldBySystemd()) {
            Files.deleteIfExists(PLUGIN);
        }
        now.server.close();
        driver = null;
        now.watch.close();
        now.loop.stop(Duration.ofSeconds(1));
        Files.deleteIfExists(SOCKET);
        Files.deleteIfExists(SOCKET_DIRECTORY);
    }

    private void answer(ServerRequest request, ServerResponse response) throws IOException {
        String method = request.path().path().substring(1);
        String answer = answer(method, RequestBodies.of(request));
        JsonServer.send(response, 200, answer.getBytes(StandardCharsets.UTF_8));
    }

    /// Handles one driver call from Docker.
    ///
    /// @param method such as `NetworkDriver.Join`
    public String answer(String method, byte[] request) {
        String answer = plugin.answer(method, request);
        if (method.equals("NetworkDriver.Join")) {
            notifyWatch(DockerWatch::dockerIsActive);
        }
        return answer;
    }
}
