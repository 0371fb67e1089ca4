// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.SettingsFile;
import warren.agent.diagnostics.DiagnosticsFeature;
import warren.agent.diagnostics.events.EventFeature;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.RouteHealth;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.engine.cni.CniEngine;
import warren.agent.engine.docker.DockerEngine;
import warren.agent.engine.docker.NamedNetworks;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Kernel;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.key.KeyFeature;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.Presence;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MemberListener;
import warren.agent.membership.member.SecretRotator;
import warren.agent.naming.access.AccessFeature;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.discovery.DiscoveryFeature;
import warren.agent.node.rules.NetworkRuleFeature;
import warren.agent.node.setup.RepeatedJoin;
import warren.agent.node.setup.SameSettings;
import warren.agent.reconcile.Attachments;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.expose.ExposeFeature;
import warren.agent.reconcile.gateway.DeviceFeature;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;

/// Creates the features of a running node. Only [JoinedNode], which starts and stops them, and
/// the [Daemon] see this object.
final class NodeComponents {
    final Registry registry = new Registry();
    final NodeCore core;
    final Attacher attacher;
    final DataPlane dataPlane;
    final GossipLoop gossip;
    final Reconciler reconciler;
    final DockerEngine docker;
    final CniEngine cni;
    final StrandedAttachments stranded;
    final DiscoveryFeature discovery;
    final ClockWatch clock;
    final JoinFeature joins;
    final SecretRotator secretRotator;
    final RepeatedJoin repeatedJoin;
    final StatusReport report;
    final DiagnosticsFeature diagnostics;
    final EventFeature events;

    private final RouteHealth routes;
    private final NetworkChoice networkChoice;
    private final DeviceFeature devices;

    NodeComponents(
            Host host,
            AgentConfig config,
            SavedNode node,
            NodeFiles files,
            Kernel kernel,
            Attacher attacher)
            throws IOException {
        this.attacher = attacher;
        ClusterDescriptor cluster = node.cluster();

        gossip = new GossipLoop(host, node, files, Gossip.PORT, new Listener());
        var map = new LiveMap(cluster, gossip::view);
        core =
                new NodeCore(
                        host,
                        config,
                        node,
                        files,
                        new SettingsFile(files, node.settings()),
                        kernel,
                        host.openFilter(config.runDirectory()),
                        gossip,
                        new Rejoiner(host, node, gossip, this::rejoined),
                        map,
                        new AgentSocket(
                                host,
                                NodeAddress.of(cluster.id(), node.identity().id()),
                                it -> map.get().memberAt(it)));
        dataPlane = new DataPlane(core, attacher);
        reconciler = dataPlane.reconciler;

        Attachments attachments = dataPlane.attachments;
        events = new EventFeature(core, dataPlane.names, dataPlane.refusals);
        discovery = new DiscoveryFeature(core);
        docker = new DockerEngine(core, attachments, discovery.own());
        gossip.networks().onChange(docker::wake);
        stranded = new StrandedAttachments(core);
        cni = new CniEngine(files, cluster, attachments, gossip.networks());
        networkChoice = new NetworkChoice(core, dataPlane.names);
        devices =
                new DeviceFeature(core, dataPlane.gateway, networkChoice, attachments, reconciler);
        clock = new ClockWatch(host, dataPlane.keyRotation::clockWentBack);
        secretRotator =
                new SecretRotator(
                        host,
                        files,
                        gossip,
                        id -> core.map().get().presence(id) == Presence.AGENTLESS,
                        node.own().isWorker()
                                ? null
                                : config.get(Settings.SECRET_ROTATION).orElse(null));
        BooleanSupplier overlap =
                () -> config.get(Settings.ALLOW_OVERLAP) || files.isOverlapAllowed();
        repeatedJoin = new RepeatedJoin(core, reconciler, new SameSettings(core, overlap));
        joins =
                new JoinFeature(
                        core,
                        dataPlane.publisher,
                        new Listener(),
                        repeatedJoin,
                        new DialedWorkers(core.host(), dataPlane.paths, reconciler, repeatedJoin));
        routes = new RouteHealth(host, cluster, overlap);
        report = new StatusReport(core, dataPlane.paths, secretRotator, reconciler::observePeers);
        var checks = new HostChecks(core, registry, dataPlane.webSockets::entryFailures);
        diagnostics =
                new DiagnosticsFeature(
                        core,
                        checks,
                        dataPlane.paths,
                        report,
                        dataPlane.names,
                        dataPlane.fastPath,
                        devices.checks(),
                        dataPlane.refusals,
                        dataPlane.ruleProgress,
                        docker,
                        joins.invitations::cancelledBy);
        if (node.own().isWorker()) {
            AdminRoutes.refuseIn(registry);
        }
        features().forEach(feature -> feature.register(registry));
    }

    /// `status` lists the findings about one subject in this order.
    private List<Feature> features() {
        return List.of(
                new MemberFeature(core, reconciler, report, events),
                new ForgetFeature(core, reconciler),
                new TrustFeature(core, dataPlane.trusted, dataPlane.publisher, reconciler),
                dataPlane,
                new KeyFeature(core, dataPlane.keyRotation, reconciler),
                joins,
                new WorkerFeature(core, joins.invitations, networkChoice),
                new NodeEndpoints(core, reconciler),
                routes,
                clock,
                dataPlane.attachments,
                docker,
                cni,
                stranded,
                new NamedNetworks(core, docker),
                dataPlane.names,
                dataPlane.names.publisher(),
                discovery,
                devices,
                new ExposeFeature(
                        core, dataPlane.exposed, networkChoice, dataPlane.attachments, reconciler),
                new NetworkRuleFeature(core, networkChoice, diagnostics.confirmations()),
                new AccessFeature(core.map(), core.filter(), dataPlane.grants),
                dataPlane.fastPath,
                events,
                diagnostics);
    }

    void kernelChanged(NetworkEvent event) {
        routes.kernelChanged();
        reconciler.kernelChanged(event);
    }

    private void rejoined(JoinDialer.Welcome welcome) throws IOException {
        welcome(welcome);
        reconciler.passNow();
    }

    /// Applies the result of a join exchange. The caller then runs a pass of the reconciler.
    void welcome(JoinDialer.Welcome welcome) throws IOException {
        NodeRecord member = welcome.dialed();
        IpAddress address = welcome.responder();
        if (welcome.at() instanceof JoinAddress.WebSocket entryPoint) {
            dataPlane.webSockets.joinedAt(member, entryPoint.url());
        } else if (address != null && !isInTunnel(address)) {
            dataPlane.paths.joinedAt(member.id(), address);
        }
        gossip.welcomed(welcome.joined());
    }

    private final class Listener implements MemberListener {
        @Override
        public void membersChanged() {
            reconciler.wake();
            events.wake();
        }

        @Override
        public void admitted(NodeRecord joiner, IpAddress source) {
            events.admitted(joiner, source);
        }

        @Override
        public void foreignRecord(long instance) {
            clock.earlierStart(instance);
        }

        @Override
        public void recoveryDue(@Nullable NodeRecord target) {
            core.rejoiner().recover(target);
        }

        @Override
        public void secretDue(NodeRecord holder, int under) {
            core.rejoiner().fetchSecret(holder, under);
        }

        /// The joining node's source address is not tried as an endpoint: behind a NAT, unsolicited
        /// packets may cost the node its port mapping.
        @Override
        public void installed(NodeId joiner, IpAddress source) throws IOException {
            // A node that connects from its own node address is a peer already.
            if (!source.equals(NodeAddress.of(core.cluster().id(), joiner))) {
                reconciler.passNow();
            }
        }
    }

    private boolean isInTunnel(IpAddress address) {
        return NodeAddress.nodes(core.cluster().id()).contains(address);
    }
}
