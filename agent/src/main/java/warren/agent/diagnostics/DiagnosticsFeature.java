// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings;
import warren.agent.diagnostics.doctor.Doctor;
import warren.agent.diagnostics.doctor.EntryPointCheck;
import warren.agent.diagnostics.doctor.JoinPortCheck;
import warren.agent.diagnostics.metrics.NodeMetrics;
import warren.agent.diagnostics.metrics.PathTraffic;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.DiagnosticTransport;
import warren.agent.diagnostics.status.AddressTable;
import warren.agent.diagnostics.status.HealthAssessor;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.PeerTester;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.traffic.TrafficFeature;
import warren.agent.diagnostics.why.Explainer;
import warren.agent.diagnostics.why.observe.EndInspector;
import warren.agent.diagnostics.why.observe.Observer;
import warren.agent.diagnostics.why.observe.PortChecks;
import warren.agent.diagnostics.why.observe.PortInspector;
import warren.agent.diagnostics.why.resolve.ConnectionPlanner;
import warren.agent.diagnostics.why.resolve.ConnectionResolver;
import warren.agent.diagnostics.why.resolve.Placements;
import warren.agent.diagnostics.why.resolve.TargetResolver;
import warren.agent.engine.docker.DockerEngine;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.peer.PathLoop;
import warren.agent.membership.websocket.EntryDialing;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.access.RefusedFlows;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.RuleProgress;
import warren.agent.reconcile.fastpath.FastPathStep;
import warren.agent.reconcile.gateway.DeviceChecks;
import warren.cluster.node.NodeId;
import warren.control.CancelledInvitation;
import warren.control.DoctorResult;
import warren.control.Routes;
import warren.net.IpAddress;

/// Connects the parts of `warren why`, `ping` and `doctor`, and serves other agents' diagnostic
/// requests. Changes nothing. Thread-safe; methods block for some seconds.
public final class DiagnosticsFeature implements Feature {

    private final LiveMap map;
    private final StatusReport report;
    private final NodeMetrics metrics;
    private final RuleList ruleList;
    private final CancelledInvitations invitations;
    private final RuleConfirmations confirmations;
    private final Explainer explainer;
    private final PathPing ping;
    private final PathMatrix matrix;
    private final DiagnosticHandler handler;
    private final TrafficFeature traffic;
    private final Doctor doctor;
    private final HealthAssessor health;

    public DiagnosticsFeature(
            NodeCore core,
            HostChecks hostChecks,
            PathLoop paths,
            StatusReport report,
            Names names,
            FastPathStep fastPath,
            DeviceChecks devices,
            RefusedFlows refusals,
            RuleProgress ruleProgress,
            DockerEngine docker,
            Function<NodeId, List<CancelledInvitation>> cancelledInvitations) {
        Host host = core.host();
        GossipLoop gossip = core.gossip();
        this.map = core.map();
        this.report = report;
        boolean perPeer = core.config().get(Settings.METRICS_PER_PEER);
        this.metrics =
                new NodeMetrics(core, report, perPeer, new PathTraffic(), fastPath::vxlanBytes);
        var transport = new DiagnosticTransport(host, core.socket(), this::handle);
        var client = new DiagnosticClient(host, map, gossip, paths, transport);
        var ownPorts = new PortInspector(host, map, names, refusals.admissions(), core.hostPorts());
        var targets = new TargetResolver(map, gossip, names);
        var ports = new PortChecks(targets, client, ownPorts);
        this.ruleList = new RuleList(host, map, names, client);
        this.invitations = new CancelledInvitations(client, cancelledInvitations);
        this.confirmations = new RuleConfirmations(client, ruleProgress);
        EndInspector inspector = new EndInspector(host, map, paths, hostChecks, devices);
        var planner = new ConnectionPlanner(map, names, targets, client);
        var placements = new Placements(client, targets, docker::placement);
        PeerTester tester = new PeerTester(core, paths, client, host.instant());
        this.health = new HealthAssessor(core, paths, hostChecks, tester);
        this.explainer =
                new Explainer(
                        new ConnectionResolver(map, names, targets, planner, docker::resolverFiles),
                        placements,
                        new Observer(host, map, report, inspector, client, tester, health, ports));
        this.ping = new PathPing(host, map, report, client, targets);
        this.matrix = new PathMatrix(map, gossip, report, client, health);
        var joinPort = new JoinPortCheck(host, map, client);
        this.traffic = new TrafficFeature(client, new NetworkChoice(core, names), refusals);
        this.handler =
                new DiagnosticHandler(
                        joinPort,
                        inspector,
                        client,
                        explainer,
                        ping,
                        matrix,
                        ownPorts,
                        placements,
                        ruleList,
                        invitations,
                        confirmations,
                        traffic.pages());
        var entryPoint = new EntryPointCheck(host, client, EntryDialing.proxies(core.config()));
        this.doctor =
                new Doctor(
                        core,
                        names,
                        client,
                        health,
                        fastPath::status,
                        devices,
                        entryPoint,
                        docker::notEnabled);
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.PEERS, _ -> report.peers());
        registry.addRoute(Routes.ADDRESSES, _ -> new AddressTable(map.get()).report(true));
        registry.addRoute(Routes.RULES, _ -> ruleList.collect());
        registry.addRoute(
                Routes.CANCELLED_INVITATIONS, request -> invitations.collect(request.node()));
        registry.addRoute(Routes.WHY, explainer::why);
        registry.addRoute(Routes.MATRIX, matrix::collect);
        registry.addRoute(Routes.PING, request -> ping.ping(request.node()));
        registry.addMetrics(metrics);
        traffic.register(registry);
    }

    public RuleConfirmations confirmations() {
        return confirmations;
    }

    public HealthAssessor health() {
        return health;
    }

    private byte @Nullable [] handle(IpAddress from, byte[] request) throws IOException {
        return handler.handle(from, request);
    }

    /// Checks this machine against the network requirements.
    public DoctorResult doctor() {
        return doctor.run();
    }
}
