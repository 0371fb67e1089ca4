// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.access.AccessControl;
import warren.agent.access.AdmissionGate;
import warren.agent.access.GrantExchange;
import warren.agent.attach.Attachments;
import warren.agent.cni.CniEngine;
import warren.agent.config.AgentConfig;
import warren.agent.config.ServiceSettings;
import warren.agent.container.Attacher;
import warren.agent.container.Container;
import warren.agent.container.ContainerRecovery;
import warren.agent.container.Containers;
import warren.agent.device.DeviceSessions;
import warren.agent.device.Devices;
import warren.agent.device.LastEndpoints;
import warren.agent.device.gateway.DeviceChecks;
import warren.agent.device.gateway.GatewayStep;
import warren.agent.diagnostics.Diagnostics;
import warren.agent.diagnostics.metrics.NodeMetrics;
import warren.agent.diagnostics.metrics.PathTraffic;
import warren.agent.diagnostics.status.ContainerHealth;
import warren.agent.diagnostics.status.DuplicateNodes;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.HostChecks.Check;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.diagnostics.status.RouteHealth;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.status.TrustMismatches;
import warren.agent.diagnostics.status.VersionReport;
import warren.agent.docker.DockerEngine;
import warren.agent.docker.NamedNetworks;
import warren.agent.fastpath.steering.FastPathStep;
import warren.agent.feature.NodeCore;
import warren.agent.firewall.NftRuleset;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.AgentSocket;
import warren.agent.host.Host;
import warren.agent.invitation.Invitations;
import warren.agent.kernel.Kernel;
import warren.agent.key.KeyRotation;
import warren.agent.map.LiveMap;
import warren.agent.member.GossipLoop;
import warren.agent.member.JoinAddress;
import warren.agent.member.JoinDialer;
import warren.agent.member.JoinServer;
import warren.agent.member.MemberListener;
import warren.agent.member.PendingPeerDialer;
import warren.agent.member.Rejoiner;
import warren.agent.member.SecretRotator;
import warren.agent.names.Names;
import warren.agent.peer.KeyNotices;
import warren.agent.peer.PathLoop;
import warren.agent.port.PortTable;
import warren.agent.reconcile.ContainerStep;
import warren.agent.reconcile.FirewallStep;
import warren.agent.reconcile.Pass;
import warren.agent.reconcile.PeerStep;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.RecordPublisher;
import warren.agent.reconcile.TrustedSubnets;
import warren.agent.reconcile.TunnelStep;
import warren.agent.store.NodeFiles;
import warren.agent.store.RuntimeBackup;
import warren.agent.store.SavedNode;
import warren.agent.store.SettingsFile;
import warren.agent.tunnel.KeyOwners;
import warren.agent.tunnel.TunnelKeys;
import warren.agent.websocket.EntryDialing;
import warren.agent.websocket.WebSocketService;
import warren.cluster.gossip.Gossip;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.probe.Probe;
import warren.control.Finding;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;
import warren.websocket.ProbePorts;

/// Creates the components of a running node and connects them. Each is given what it uses; only
/// [JoinedNode], which starts and stops them, and the [Daemon] see this object.
final class NodeComponents {
    final Host host;
    final AgentConfig config;
    final SavedNode node;
    final NodeFiles files;
    final Kernel kernel;
    final Attacher attacher;
    final GossipLoop gossip;
    final LiveMap map;
    final WebSocketService webSockets;
    final PathLoop paths;
    final Names names;
    final KeyRotation keyRotation;
    final Reconciler reconciler;
    final Attachments attachments;
    final DockerEngine docker;
    final CniEngine cni;
    final ClockWatch clock;
    final Rejoiner rejoiner;
    final PendingPeerDialer pendingDialer;
    final Invitations invitations;
    final JoinServer joinServer;
    final SecretRotator secretRotator;
    final StatusReport report;
    final HostChecks health;
    final Diagnostics diagnostics;
    final AgentSocket socket;
    final NodeMetrics metrics;
    final NodeApiHandler api;
    final RepeatedJoin repeatedJoin;
    private final SettingsFile settings;
    private final PacketFilter filter;
    private final KeyOwners keyOwners;
    private final RecordPublisher publisher;
    private final NamedNetworks networks;
    private final RouteHealth routes;
    private final GatewayStep gateway;
    private final GrantExchange grants;

    NodeComponents(
            Host host,
            AgentConfig config,
            SavedNode node,
            NodeFiles files,
            Kernel kernel,
            Attacher attacher)
            throws IOException {
        this.host = host;
        this.config = config;
        this.node = node;
        this.files = files;
        this.kernel = kernel;
        this.attacher = attacher;
        ClusterDescriptor cluster = node.cluster();
        NodeId self = node.identity().id();
        ServiceSettings services = config.services();
        int port = config.tunnelPort();

        new ContainerRecovery(files.directory(), config.runDirectory(), node, host.random())
                .run(kernel);
        Containers containers =
                new Containers(
                        files.directory(),
                        attacher,
                        cluster.id(),
                        cluster.network(),
                        self,
                        host.random());
        var access =
                new AccessControl(
                        files.directory(),
                        RuntimeBackup.in(config.runDirectory()),
                        self,
                        host.random());
        keyOwners = new KeyOwners(files);
        settings = new SettingsFile(files, node.settings());
        gossip = new GossipLoop(host, node, files, Gossip.PORT, new Listener());
        containers.avoid(gossip::pendingPeers);
        map = new LiveMap(cluster, gossip::view);
        containers.withhold(() -> access.granted(map.get()));
        KeyNotices notices =
                new KeyNotices(node.identity(), host.random(), gossip::learn, this::wake);
        rejoiner = new Rejoiner(host, node, gossip, this::welcome);
        webSockets =
                new WebSocketService(
                        host, config, files.directory(), gossip, rejoiner, this::probePorts);
        socket = new AgentSocket(host, NodeAddress.of(cluster.id(), self));
        Path relay = config.runDirectory().resolve("relay");
        paths =
                new PathLoop(
                        host,
                        cluster.id(),
                        relay,
                        config.relayMbit(),
                        socket,
                        webSockets,
                        notices,
                        this::wake);
        keyRotation =
                new KeyRotation(
                        host,
                        files,
                        gossip,
                        notices::hasConfirmed,
                        services.keyRotation().orElse(null));
        filter = host.openFilter(config.runDirectory());

        var gate = new AdmissionGate(host, map, socket, access::inForce);
        names = new Names(host, map, gossip, services.dnsIpv6(), gate::await);
        grants = new GrantExchange(access, map, names, socket, gate, host.random());

        var trusted = new TrustedSubnets(config.trusted(), cluster.network().prefix(), settings);
        var containerStep = new ContainerStep(containers, map, names);
        var core =
                new NodeCore(
                        host, config, node, files, settings, kernel, filter, gossip, rejoiner, map,
                        socket);
        var fastPath = new FastPathStep(host, kernel, cluster, services.fastPath());
        var firewall =
                new FirewallStep(
                        kernel,
                        filter,
                        host.tunnel(),
                        this::ports,
                        config.served(),
                        services.devicePort(),
                        names::devicePort);
        var devices = new Devices(files.directory(), containers, self, host.random());
        var sessions = new DeviceSessions();
        var lastEndpoints = new LastEndpoints(files.directory(), host.nanoTime());
        gateway =
                new GatewayStep(
                        host, kernel, map, devices, sessions, lastEndpoints, new PortTable(config));
        var keys = new TunnelKeys(node.identity(), () -> gossip.keyring().secrets());
        var tunnel =
                new TunnelStep(
                        host.tunnel(), kernel, self, node.tunnelKey(), port, keys, keyOwners);
        publisher = new RecordPublisher(config, settings, trusted, containers, gossip, map);
        var peers = new PeerStep(host, map, paths, keyRotation, containerStep, access, tunnel);
        var pass =
                new Pass(
                        core, publisher, containerStep, access, firewall, peers, gateway, fastPath);
        reconciler = new Reconciler(core, pass, peers, gateway, grants);
        socket.subscribe(reconciler::receive);
        gossip.names().onChange(reconciler::namesChanged);

        attachments = new Attachments(host, map, containerStep, reconciler, access);
        docker =
                new DockerEngine(
                        host,
                        files,
                        cluster,
                        attachments,
                        gossip.networks(),
                        services.dockerSocket());
        gossip.networks().onChange(docker::wake);
        networks =
                new NamedNetworks(
                        host,
                        cluster.network(),
                        gossip,
                        docker,
                        () -> map.get().local().attachedAddresses());
        cni = new CniEngine(files, cluster, attachments);

        clock = new ClockWatch(host, keyRotation::clockWentBack);
        pendingDialer = new PendingPeerDialer(host, gossip, rejoiner);
        invitations =
                new Invitations(
                        host,
                        node,
                        files,
                        gossip,
                        rejoiner::exclusionReason,
                        publisher::localSeeds);
        joinServer =
                new JoinServer(
                        host, node, gossip, rejoiner::exclusionReason, new Listener(), invitations);
        secretRotator =
                new SecretRotator(host, files, gossip, services.secretRotation().orElse(null));
        BooleanSupplier overlap = () -> services.allowOverlap() || files.isOverlapAllowed();
        repeatedJoin =
                new RepeatedJoin(
                        cluster.id(),
                        gossip,
                        rejoiner,
                        reconciler,
                        settings,
                        port,
                        EntryDialing.proxies(config),
                        overlap);

        routes = new RouteHealth(host, cluster, overlap);
        health = new HostChecks(host, map);
        health.add(
                Check.CONTAINERS, new ContainerHealth(host, map, containers::unlinked)::problems);
        report =
                new StatusReport(host, map, gossip, paths, secretRotator, reconciler::observePeers);
        diagnostics =
                new Diagnostics(
                        host,
                        map,
                        gossip,
                        paths,
                        report,
                        health,
                        filter,
                        names,
                        rejoiner,
                        fastPath::status,
                        new DeviceChecks(
                                host,
                                sessions,
                                lastEndpoints,
                                () -> reconciler.run(gateway::observe),
                                services.devicePort()),
                        access::inForce,
                        EntryDialing.proxies(config),
                        socket,
                        port);
        metrics =
                new NodeMetrics(
                        host,
                        map,
                        gossip,
                        report,
                        diagnostics.health(),
                        names,
                        keyRotation::status,
                        services.metricsPerPeer(),
                        new PathTraffic(),
                        fastPath::vxlanBytes,
                        sessions,
                        filter);
        var endpoints = new NodeEndpoints(gossip, reconciler, settings, cluster, port);
        api =
                new NodeApiHandler(
                        map,
                        gossip,
                        rejoiner,
                        reconciler,
                        keyRotation,
                        fastPath,
                        trusted,
                        endpoints,
                        attachments,
                        names,
                        docker,
                        cni,
                        report,
                        diagnostics,
                        this::token,
                        invitations,
                        networks,
                        new DeviceApiHandler(
                                host,
                                config,
                                map,
                                gossip,
                                rejoiner,
                                settings,
                                names,
                                filter,
                                attachments,
                                reconciler,
                                gateway,
                                devices,
                                sessions));
        registerFindings();
    }

    private void registerFindings() {
        health.add(Check.AGENT, this::agentProblems);
        health.add(Check.AGENT, host::outdatedProcesses);
        health.add(Check.MEMBER, rejoiner::problems);
        health.add(
                Check.MEMBER,
                () -> DuplicateNodes.sameIdentity(gossip.status().clones(), gossip.view()));
        health.add(
                Check.MEMBER,
                () -> VersionReport.problems(gossip.status().unreadable(), map.get()));
        health.add(Check.MEMBER, gossip::problems);
        health.add(Check.MEMBER, keyOwners::problems);
        health.add(Check.MEMBER, keyRotation::problems);
        health.add(Check.MEMBER, () -> DuplicateNodes.sameName(gossip.view()));
        health.add(Check.MEMBER, joinServer::problems);
        health.add(Check.MEMBER, pendingDialer::problems);
        health.add(Check.ENDPOINT, publisher::problems);
        health.add(Check.ROUTES, routes::problems);
        health.add(Check.FIREWALL, filter::problems);
        health.addSingle(Check.CLOCK, clock::problem);
        health.add(Check.PATHS, () -> TrustMismatches.findings(gossip.view()));
        health.addSingle(Check.PATHS, () -> TrustMismatches.vxlanBlocked(map.get(), filter));
        health.add(Check.PATHS, paths::problems);
        health.add(Check.PATHS, () -> PathFaults.detours(map.get()));
        health.add(Check.PATHS, webSockets::problems);
        if (config.services().forcesWebSocket()) {
            health.addSingle(Check.PATHS, () -> PathFaults.missingEntryPoint(map.get()));
        }
        health.add(Check.CONTAINERS, () -> docker.markerProblems(containers()));
        health.add(Check.CONTAINERS, docker::problems);
        health.add(Check.CONTAINERS, cni::problems);
        health.add(Check.CONTAINERS, networks::problems);
        health.add(Check.CONTAINERS, names::problems);
        health.add(Check.CONTAINERS, gateway::problems);
        health.add(Check.CONTAINERS, grants::problems);
        health.add(Check.CONTAINERS, () -> docker.ignoredRules(containers()));
    }

    /// A failed pass also explains why gossip cannot listen.
    private List<Finding> agentProblems() {
        List<Finding> found = reconciler.problems();
        return found.isEmpty() ? gossip.listenProblems() : found;
    }

    List<Container> containers() {
        return map.get().local().containers();
    }

    private JoinToken token() throws IOException {
        List<HostPort> fallbacks = new ArrayList<>(publisher.localSeeds());
        // The first seed is the address given to `join --via`, if any.
        settings.current().seeds().stream().limit(1).forEach(fallbacks::add);
        return joinServer.token(fallbacks);
    }

    void kernelChanged(NetworkEvent event) {
        routes.kernelChanged();
        reconciler.kernelChanged(event);
    }

    private ProbePorts probePorts() {
        NftRuleset.Ports open = ports();
        return new ProbePorts(open.probes(), open.relay(), Probe.MAGIC);
    }

    private NftRuleset.Ports ports() {
        NftRuleset.Ports ports = paths.ports(config.tunnelPort());
        return config.services().forcesWebSocket() ? ports.onlyWebSocket() : ports;
    }

    private void wake() {
        reconciler.wake();
    }

    /// Applies the result of a join exchange, before the first pass of the reconciler.
    void welcome(JoinDialer.Welcome welcome) throws IOException {
        NodeRecord member = welcome.joined().responder();
        IpAddress address = welcome.responder();
        if (welcome.at() instanceof JoinAddress.WebSocket entryPoint) {
            webSockets.joinedAt(member, entryPoint.url());
        } else if (address != null && !isInTunnel(address)) {
            paths.joinedAt(member.id(), address);
        }
        gossip.welcomed(welcome.joined());
        reconciler.passNow();
    }

    private final class Listener implements MemberListener {
        @Override
        public void membersChanged() {
            reconciler.wake();
        }

        @Override
        public void foreignRecord(long instance) {
            clock.earlierStart(instance);
        }

        @Override
        public void recoveryDue(@Nullable NodeRecord target) {
            rejoiner.recover(target);
        }

        @Override
        public void secretDue(NodeRecord holder, int under) {
            rejoiner.fetchSecret(holder, under);
        }

        /// The joining node's source address is not tried as an endpoint: behind a NAT, unsolicited
        /// packets may cost the node its port mapping.
        @Override
        public void installed(NodeId joiner, IpAddress source) throws IOException {
            if (!isInTunnel(source)) { // inside the tunnel it is a peer already
                reconciler.passNow();
            }
        }
    }

    private boolean isInTunnel(IpAddress address) {
        return NodeAddress.nodes(node.cluster().id()).contains(address);
    }
}
