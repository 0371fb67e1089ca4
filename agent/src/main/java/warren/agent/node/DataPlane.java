// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.diagnostics.status.AddressShortage;
import warren.agent.diagnostics.status.ContainerHealth;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.ContainerRecovery;
import warren.agent.machine.container.Containers;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.host.Host;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.TunnelKeys;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.key.KeyRotation;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.peer.KeyNotices;
import warren.agent.membership.peer.PathLoop;
import warren.agent.membership.peer.SignsOfLife;
import warren.agent.membership.websocket.WebSocketService;
import warren.agent.naming.access.AccessControl;
import warren.agent.naming.access.AdmissionGate;
import warren.agent.naming.access.GrantExchange;
import warren.agent.naming.access.GrantMessage;
import warren.agent.naming.access.RefusedFlows;
import warren.agent.naming.names.NamePublisher;
import warren.agent.naming.names.Names;
import warren.agent.naming.names.ServiceDirectory;
import warren.agent.reconcile.Attachments;
import warren.agent.reconcile.ContainerStep;
import warren.agent.reconcile.FirewallStep;
import warren.agent.reconcile.Ipv6Watch;
import warren.agent.reconcile.NetworkStep;
import warren.agent.reconcile.Pass;
import warren.agent.reconcile.PeerStep;
import warren.agent.reconcile.ProtectedNames;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.RecordPublisher;
import warren.agent.reconcile.RuleProgress;
import warren.agent.reconcile.RuleStep;
import warren.agent.reconcile.TrustedSubnets;
import warren.agent.reconcile.TunnelStep;
import warren.agent.reconcile.expose.ExposeStep;
import warren.agent.reconcile.fastpath.FastPathStep;
import warren.agent.reconcile.gateway.GatewayStep;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.WorkerLimits;
import warren.cluster.probe.Probe;
import warren.control.Diagnosis;
import warren.websocket.ProbePorts;

/// Creates the parts of a node that make traffic flow: path discovery, DNS, and the reconciler
/// with the steps of its passes.
final class DataPlane implements Feature {
    final AccessControl access;
    final RefusedFlows refusals;
    final WebSocketService webSockets;
    final PathLoop paths;
    final KeyRotation keyRotation;
    final Names names;
    final GrantExchange grants;
    final TrustedSubnets trusted;
    final FastPathStep fastPath;
    final GatewayStep gateway;
    final RecordPublisher publisher;
    final Reconciler reconciler;
    final Attachments attachments;
    final ExposeStep exposed;
    final RuleProgress ruleProgress;

    private final NodeCore core;
    private final NetworkStep networks;
    private final Containers containers;
    private final KeyOwners keyOwners;

    /// As of the last change of the network table. Confined to the gossip loop.
    private List<NetworkEntry> knownRules = List.of();

    DataPlane(NodeCore core, Attacher attacher) throws IOException {
        this.core = core;
        Host host = core.host();
        AgentConfig config = core.config();
        GossipLoop gossip = core.gossip();
        LiveMap map = core.map();

        containers = loadContainers(core, attacher);
        RuntimeBackup backup = RuntimeBackup.in(config.runDirectory());
        access = new AccessControl(core.files().directory(), backup, core.self(), host.random());
        refusals = new RefusedFlows(map, core.filter(), access::inForce);
        backup.protect(
                core.files().directory(),
                NodeFiles.NETWORK_RULES,
                NetworkCodec::parseFile,
                "lacks the rules of `warren access` until it reaches another member");
        containers.setEphemeral(core.saved().settings().forgetAfter() != null);
        WorkerLimits limits = core.saved().own().content().limits();
        if (limits != null) {
            containers.limitTo(limits, it -> gossip.networks().table().title(it));
        }
        containers.useClock(host);
        containers.avoid(gossip::pendingPeers);
        containers.treatAsInternal(gossip.networks()::isInternal);
        containers.withhold(() -> access.granted(map.get()));
        keyOwners = new KeyOwners(core.files());

        var notices =
                new KeyNotices(core.saved().identity(), host.random(), gossip::learn, this::wake);
        webSockets = new WebSocketService(core, this::probePorts);
        paths =
                new PathLoop(
                        host,
                        core.cluster().id(),
                        config.runDirectory().resolve("relay"),
                        config.get(Settings.RELAY),
                        core.socket(),
                        webSockets,
                        notices,
                        new SignsOfLife(gossip::probeAnswered, gossip::tunnelReceived),
                        this::wake);
        Duration period = config.get(Settings.KEY_ROTATION).orElse(null);
        keyRotation = new KeyRotation(host, core.files(), gossip, notices::hasConfirmed, period);

        var gate = new AdmissionGate(host, map, core.socket(), access::inForce, this::services);
        names = new Names(core, new NamePublisher(core), gate::await, access::isInReach);
        grants = new GrantExchange(core, access, names, gate);

        trusted =
                new TrustedSubnets(
                        // Other nodes reject the record of a worker that trusts a subnet.
                        core.saved().own().isWorker() ? List.of() : config.get(Settings.TRUST),
                        core.cluster().network().prefix(),
                        core.settings());
        var containerStep =
                new ContainerStep(
                        containers, map, names, new Ipv6Watch(attacher, core.cluster().id()));
        fastPath =
                new FastPathStep(
                        host, core.kernel(), core.cluster(), config.get(Settings.FAST_PATH));
        gateway = new GatewayStep(core, containers);
        exposed = new ExposeStep(core, containers, backup);
        publisher = new RecordPublisher(core, trusted, containers);
        var rules =
                new RuleStep(
                        core.cluster().network(),
                        core.filter(),
                        new ProtectedNames(core.files().directory(), backup));
        networks = new NetworkStep(core, rules);
        reconciler = newReconciler(containerStep);
        attachments = new Attachments(core, containerStep, reconciler, access, names);
        core.socket()
                .subscribe(
                        GrantMessage::parse,
                        GrantMessage::input,
                        (sender, message) -> reconciler.receive(sender.address(), message));
        gossip.names().onChange(reconciler::namesChanged);
        gossip.networks().onChange(this::networksChanged);
        ruleProgress = new RuleProgress(core, reconciler, rules, grants);
    }

    private void networksChanged() {
        List<NetworkEntry> rules =
                core.gossip().networks().table().entries().stream()
                        .filter(NetworkEntry::concernsRule)
                        .toList();
        if (!rules.equals(knownRules)) {
            knownRules = rules;
            reconciler.networkRulesChanged();
        }
        wake();
    }

    private static Containers loadContainers(NodeCore core, Attacher attacher) throws IOException {
        StateDirectory state = core.files().directory();
        RandomGenerator random = core.host().random();
        new ContainerRecovery(state, core.config().runDirectory(), core.saved(), random)
                .run(core.kernel());
        ClusterDescriptor cluster = core.cluster();
        return new Containers(
                state, attacher, cluster.id(), cluster.network(), core.self(), random);
    }

    private Reconciler newReconciler(ContainerStep step) {
        Tunnel wireguard = core.host().tunnel();
        AgentConfig config = core.config();
        var firewall =
                new FirewallStep(
                        core.kernel(),
                        core.filter(),
                        wireguard,
                        this::ports,
                        core.hostPorts(),
                        config.get(Settings.DEVICE_PORT));
        var keys = new TunnelKeys(core.saved().identity(), () -> core.gossip().keyring().secrets());
        var tunnel =
                new TunnelStep(
                        wireguard,
                        core.kernel(),
                        core.self(),
                        core.saved().tunnelKey(),
                        config.tunnelPort(),
                        keys,
                        keyOwners);
        var peers = new PeerStep(core.host(), core.map(), paths, keyRotation, step, access, tunnel);
        var pass =
                new Pass(
                        core, publisher, step, networks, access, firewall, peers, gateway, exposed,
                        fastPath);
        return new Reconciler(core, pass, peers, gateway, grants, step);
    }

    @Override
    public void register(Registry registry) {
        LiveMap map = core.map();
        registry.addFindings(Check.AGENT, this::agentProblems);
        registry.addFindings(Check.AGENT, core.host()::outdatedProcesses);
        registry.addFinding(Check.AGENT, core.host()::wgProblem);
        registry.addFindings(Check.MEMBER, keyOwners::problems);
        registry.addFindings(Check.ENDPOINT, publisher::problems);
        registry.addFindings(Check.FIREWALL, core.filter()::problems);
        registry.addFindings(Check.PATHS, paths::problems);
        registry.addFindings(Check.PATHS, () -> PathFaults.detours(map.get()));
        registry.addFindings(Check.PATHS, () -> PathFaults.closedRelayPorts(map.get()));
        registry.addFindings(Check.PATHS, () -> PathFaults.departedRelays(map.get()));
        webSockets.register(registry);
        if (core.config().get(Settings.TRANSPORT) == Settings.Transport.WEBSOCKET) {
            registry.addFinding(Check.PATHS, () -> PathFaults.missingEntryPoint(map.get()));
        }
        registry.addFindings(
                Check.CONTAINERS,
                new ContainerHealth(core.host(), map, containers::unlinked)::problems);
        networks.register(registry);
        AddressShortage shortage = new AddressShortage();
        registry.addFindings(Check.CONTAINERS, () -> shortage.problems(map.get()));
    }

    /// A failed pass also explains why gossip cannot listen.
    private List<Diagnosis> agentProblems() {
        List<Diagnosis> found = reconciler.problems();
        return found.isEmpty() ? core.gossip().listenProblems() : found;
    }

    private ProbePorts probePorts() {
        NftRuleset.Ports open = ports();
        return new ProbePorts(open.probes(), open.relay(), Probe.MAGIC);
    }

    private NftRuleset.Ports ports() {
        NftRuleset.Ports ports = paths.ports(core.config().tunnelPort());
        return core.config().get(Settings.TRANSPORT) == Settings.Transport.WEBSOCKET
                ? ports.onlyWebSocket()
                : ports;
    }

    private ServiceDirectory services() {
        return names;
    }

    private void wake() {
        reconciler.wake();
    }
}
