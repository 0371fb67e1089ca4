// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.AgentApi;
import warren.agent.base.api.CniResponse;
import warren.agent.base.api.RouteTable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.engine.cni.CniPlugin;
import warren.agent.machine.configcheck.RunningSettings;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.metrics.MetricsListener;
import warren.agent.machine.metrics.Scrape;
import warren.agent.machine.migration.Migration;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.membership.feature.Check;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.key.KeyRotation;
import warren.agent.naming.stable.StableAddresses;
import warren.agent.node.setup.JoinCause;
import warren.agent.node.setup.MembershipRequests;
import warren.agent.node.setup.NodeMaker;
import warren.control.BuildInfo;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Removal;
import warren.control.Route;
import warren.control.Routes;
import warren.control.Status;
import warren.control.WaitingJoins;

/// The daemon behind the API. It is idle until told to init or join, and then runs the node, also
/// after a restart. If the node on disk cannot run, it reports why and keeps trying. Methods may be
/// called on any thread; `lock` guards creating and removing the node.
public final class Daemon implements AgentApi, AutoCloseable {
    private static final Logger LOG = System.getLogger(Daemon.class.getName());

    /// How often the `state` loop checks the state directory, and retries a node that cannot run.
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(3);

    private final Host host;
    private final AgentConfig config;
    private final RunningSettings settings;
    private final NodeFiles files;
    private final Tunnel tunnel;
    private final HostResources resources;
    private final MetricsListener metricsListener;
    private final CniPlugin cni = new CniPlugin(() -> running().components().cni.network());
    private final ReentrantLock lock = new ReentrantLock();

    /// A request takes its turn before it takes `lock`, which the periodic state check holds too.
    private final MembershipRequests requests;

    /// Guarded by `lock`.
    private NodeMaker.@Nullable Attempt unanswered;

    /// Written under `lock`.
    private volatile @Nullable JoinedNode joined;

    /// Why the node on disk does not run; null if it runs, or if there is none. Written under
    /// `lock`.
    private volatile @Nullable Diagnosis startProblem;

    /// What is wrong with the state directory, or missing from it.
    private volatile @Nullable Diagnosis stateProblem;

    /// The routes that work whether or not this host belongs to a cluster.
    private final RouteTable routes = new RouteTable();

    private final Loop stateLoop;

    /// Owned by the loop `stateLoop`.
    private long nextCheckNanos;

    public Daemon(Host host, AgentConfig config, Path configFile, NodeFiles files) {
        this.host = host;
        this.config = config;
        this.settings = new RunningSettings(config, configFile, host.tunnel().kind());
        this.files = files;
        this.requests = new MembershipRequests(new WaitingJoins(config.runDirectory()));
        this.tunnel = host.tunnel();
        this.resources = new HostResources(host, config, files);
        this.metricsListener =
                new MetricsListener(config.get(Settings.METRICS).orElse(null), this::metrics);
        this.stateLoop = host.loop("state", this::checkState);
        new MembershipRoutes(this).addTo(routes);
        routes.add(Routes.VERSION, _ -> BuildInfo.current());
        routes.add(Routes.CONFIG, _ -> settings.report());
        routes.add(Routes.STATUS, _ -> status());
        routes.add(Routes.DOCTOR, _ -> doctor());
    }

    /// Resumes the node if this machine was one, and starts the check of the state directory.
    public void start() {
        settings.protectPassword();
        settings.findings().forEach(it -> LOG.log(Level.WARNING, "{0}", it.line()));
        tryToResume();
        metricsListener.open();
        if (joined == null && startProblem == null) {
            LOG.log(Level.INFO, "not a node yet, waiting for init or join");
        }
        nextCheckNanos = host.nanoTime() + CHECK_PERIOD.toNanos();
        stateLoop.start();
    }

    private long checkState(long nowNanos) {
        if (nextCheckNanos - nowNanos > 0) {
            return nextCheckNanos;
        }
        JoinedNode node = joined;
        if (node == null) {
            tryToResume();
        } else {
            setStateProblem(files.directory().repair());

            if (stateProblem == null) {
                node.publishStartRecord();
            }
            node.components().joins.poll();
        }
        metricsListener.open();
        nextCheckNanos = host.nanoTime() + CHECK_PERIOD.toNanos();
        return nextCheckNanos;
    }

    private void adopt(JoinedNode node) {
        node.components().registry.addFinding(Check.STATE, () -> stateProblem);
        node.components().registry.addFinding(Check.AGENT, metricsListener::problem);
        node.components().registry.addFindings(Check.AGENT, settings::findings);
        joined = node;
    }

    private void setStateProblem(@Nullable Diagnosis problem) {
        if (problem != null && !problem.equals(stateProblem)) {
            LOG.log(Level.WARNING, "{0}", problem.line());
        }
        stateProblem = problem;
    }

    private void tryToResume() {
        if (!lock.tryLock()) {
            return; // an init, join or leave is running
        }
        try {
            if (joined == null) {
                files.directory().clearCache();
                resume();
                startProblem = null;
                if (joined != null) {
                    setStateProblem(files.directory().repair());
                } else if (!stateLoop.isRunning() || stateProblem != null) {
                    // Inspects the host only at startup, and later only while leftovers remain.
                    setStateProblem(resources.leftovers());
                }
            }
        } catch (IOException e) {
            Diagnosis effect =
                    ProblemCode.NODE_FAILED
                            .of("the node cannot start")
                            .because("the agent retries automatically")
                            .fix(ProblemCode.CHECK_LOG);
            startFailed(effect.unlessKnown(e), e);
        } catch (RuntimeException e) {
            startFailed(crashed(e), e);
        } finally {
            lock.unlock();
        }
    }

    static Diagnosis crashed(RuntimeException bug) {
        return ProblemCode.NODE_FAILED
                .of("this is a bug: the node cannot start")
                .because(bug.toString())
                .fix("report the bug with the agent's log", "journalctl -u warren");
    }

    private void startFailed(Diagnosis reason, Exception cause) {
        if (!reason.equals(startProblem)) {
            LOG.log(Level.WARNING, "this node cannot run: " + reason.line(), cause);
        }
        startProblem = reason;
    }

    private void resume() throws IOException {
        Migration.run(files);
        if (files.lacksOnlyTunnelKey()) {
            // The identity key signs the record, so peers accept a new WireGuard key in it.
            files.saveTunnelKey(KeyRotation.generate(host.random()));
            Path key = files.directory().path(NodeFiles.TUNNEL_KEY);
            LOG.log(Level.WARNING, "replaced the missing or damaged {0} with a new key", key);
        }
        SavedNode saved = files.load();
        if (saved == null) {
            return;
        }
        try (Kernel kernel = host.openKernel()) {
            tunnel.use(TunnelName.choose(config.interfaceName(), files, kernel.snapshot()));
        }
        files.saveInterface(config.interfaceName(), tunnel.interfaceName());
        resources.reservePorts();
        Restart prepared = Restart.prepare(host, files, saved, config.joinPort());
        JoinedNode resumed = JoinedNode.start(host, config, prepared, files);
        adopt(resumed);
        resumed.components().clock.earlierStart(saved.own().content().instance());
        LOG.log(
                Level.INFO,
                "node resumed name={0} id={1} cluster={2}",
                saved.settings().name(),
                saved.identity().id(),
                saved.cluster().id());
    }

    Membership init(InitRequest request) throws IOException {
        return createNode(maker -> maker.first(request, null));
    }

    /// Like [#createNode], but `status` reports the progress and a failure.
    Membership join(JoinRequest request, Creation join) throws IOException {
        Diagnosis progress =
                JoinCause.running(Redeemer.isDialed(request.token()), config.joinPort());
        return createNode(maker -> requests.reportJoin(progress, () -> join.make(maker)));
    }

    interface Creation {
        NodeMaker.NewNode make(NodeMaker maker) throws IOException;
    }

    Membership createNode(Creation creation) throws IOException {
        return exclusively(
                () -> {
                    JoinedNode present = joined;
                    if (present != null) {
                        String cluster = present.membership().cluster();
                        throw RefusedException.of(
                                "this machine is a node of cluster " + cluster + " already",
                                "to create or join another cluster, run `warren leave` first");
                    }
                    Diagnosis reason = startProblem;
                    if (reason != null) {
                        throw reason.refusal();
                    }
                    return make(creation);
                });
    }

    private <T> T exclusively(Loop.Work<T> request) throws IOException {
        return requests.inTurn(
                () -> {
                    lock.lock();
                    try {
                        return request.run();
                    } finally {
                        lock.unlock();
                    }
                });
    }

    private Membership make(Creation creation) throws IOException {
        NodeMaker.NewNode created;
        JoinedNode node;
        try (Kernel kernel = host.openKernel()) {
            Snapshot snapshot = kernel.snapshot();
            tunnel.use(TunnelName.choose(config.interfaceName(), files, snapshot));
            resources.requireFree(snapshot);
            NodeMaker maker =
                    new NodeMaker(host, config, kernel, files, unanswered, requests::isSuperseded);
            try {
                resources.reservePorts();
                created = creation.make(maker);
                SavedNode saved = created.node();
                files.saveInterface(config.interfaceName(), tunnel.interfaceName());
                files.saveRecords(saved.cluster(), saved.own(), saved.others());
                Restart start = new Restart(saved, saved.own().content().instance());
                node = JoinedNode.start(host, config, start, files);
            } catch (IOException e) {
                unanswered = maker.unansweredAttempt();
                resources.undo(e);
                throw e;
            }
        }
        unanswered = null;
        requests.forgetFailedJoin();
        stateProblem = null;
        adopt(node);
        if (created.welcome() == null) {
            node.settle();
        } else {
            node.welcome(created.welcome());
        }
        files.directory().delete(NodeFiles.PENDING_JOIN);
        Membership membership = node.membership();
        LOG.log(
                Level.INFO,
                "node created name={0} id={1} cluster={2}",
                membership.name(),
                membership.id(),
                membership.cluster());
        return membership;
    }

    @Override
    public <Q, R> R call(Route<Q, R> route, Q request) throws IOException {
        return (routes.has(route) ? routes : running().components().registry.routes())
                .call(route, request);
    }

    /// Runs a request whose handling depends on whether a node exists, so that an equal request
    /// cannot create the node meanwhile.
    <T> T withoutRival(Loop.Work<T> request) throws IOException {
        return joined != null ? request.run() : requests.inTurn(request);
    }

    /// Null unless a node runs.
    @Nullable JoinedNode node() {
        return joined;
    }

    /// @throws RefusedException if this machine is not a node, or its node cannot run
    JoinedNode running() throws RefusedException {
        JoinedNode node = joined;
        Diagnosis reason = startProblem != null ? startProblem : stateProblem;
        if (node == null && reason != null) {
            throw reason.refusal();
        }
        if (node == null) {
            throw Diagnosis.of("this machine is not a node yet")
                    .fix("create a cluster, if this is the first node", "warren init")
                    .fix(
                            "join a cluster with an invitation from `warren invite` on an admin",
                            "warren join -")
                    .refusal();
        }
        return node;
    }

    @Override
    public CniResponse cni(byte[] request) {
        return cni.answer(request);
    }

    Outcome<Membership> leave(LeaveRequest request, boolean ifNeeded) throws IOException {
        boolean endsJoin = requests.isJoining();
        return exclusively(
                () -> {
                    boolean hasNode =
                            joined != null || startProblem != null || stateProblem != null;
                    boolean hasNothingToRemove =
                            !hasNode && (ifNeeded || endsJoin) && !request.force();
                    Membership ended =
                            hasNothingToRemove
                                    ? Removal.NO_MEMBERSHIP
                                    : removeNode(request.force());
                    requests.forgetFailedJoin();
                    return new Outcome<>(ended, hasNode || endsJoin);
                });
    }

    /// Deletes the membership on disk before it cleans up the kernel. If the agent stops in
    /// between, it starts without a node, and what is left in the kernel disappears with the
    /// tunnel.
    private Membership removeNode(boolean force) throws IOException {
        Membership ended = Removal.NO_MEMBERSHIP;
        if (joined != null || !force) {
            JoinedNode node = running();
            ended = node.membership();
            if (!node.leave(force)) {
                ended = ended.withPeersUnreached();
            }
            node.close();
            joined = null;
        }
        StableAddresses.keepNamesDuring(resources::clear, config.runDirectory());
        startProblem = null;
        stateProblem = null;
        LOG.log(Level.INFO, "left the cluster");
        return ended;
    }

    Status status() {
        Diagnosis reason = startProblem;
        JoinedNode node = joined;
        if (node != null) {
            return node.status();
        }
        if (reason != null) {
            return Status.withoutNode(Status.State.FAILED, withSettings(List.of(reason)));
        }

        List<Diagnosis> problems =
                Stream.of(stateProblem, requests.joinProblem(), metricsListener.problem())
                        .flatMap(Stream::ofNullable)
                        .toList();
        return Status.withoutNode(Status.State.UNINITIALISED, withSettings(problems));
    }

    private List<Diagnosis> withSettings(List<Diagnosis> problems) {
        return Stream.concat(problems.stream(), settings.findings().stream()).toList();
    }

    @Override
    public Scrape metrics() throws IOException {
        JoinedNode node = joined;
        return node != null ? node.metrics() : new Scrape(false, status().diagnoses());
    }

    DoctorResult doctor() throws IOException {
        JoinedNode node = joined;
        return node != null
                ? node.components().diagnostics.doctor()
                : new Preflight(host, config, resources).run(status().diagnoses());
    }

    @Override
    public void close() throws IOException {
        stateLoop.stop(CHECK_PERIOD);
        metricsListener.close();
        JoinedNode node = joined;
        if (node != null) {
            node.close();
        }
    }
}
