// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.agent.cni.CniEngine;
import warren.agent.config.AgentConfig;
import warren.agent.container.Attacher;
import warren.agent.container.ContainerRecovery;
import warren.agent.container.Containers;
import warren.agent.diagnostics.Diagnostics;
import warren.agent.diagnostics.StatusReport;
import warren.agent.engine.DockerEngine;
import warren.agent.engine.NamedNetworks;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.invitation.Invitations;
import warren.agent.kernel.Kernel;
import warren.agent.member.GossipLoop;
import warren.agent.member.JoinDialer;
import warren.agent.member.JoinServer;
import warren.agent.member.MemberListener;
import warren.agent.member.PendingPeerDialer;
import warren.agent.member.Rejoiner;
import warren.agent.member.SecretRotator;
import warren.agent.names.Names;
import warren.agent.path.Paths;
import warren.agent.probe.KeyNotices;
import warren.agent.probe.Prober;
import warren.agent.reconcile.Attachments;
import warren.agent.reconcile.KeyRotation;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.TrustedSubnets;
import warren.agent.reconcile.TunnelStep;
import warren.agent.store.NodeFiles;
import warren.agent.store.SavedNode;
import warren.agent.store.SettingsFile;
import warren.agent.tunnel.KeyOwners;
import warren.agent.tunnel.TunnelKeys;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;

/// The parts of a running node, and what one of them sets off in another. [JoinedNode] starts and
/// stops them.
final class NodeParts {
    final Host host;
    final AgentConfig config;
    final SavedNode node;
    final NodeFiles files;
    final Kernel kernel;
    final Attacher attacher;
    final PacketFilter filter;
    final Prober prober;
    final Paths paths;
    final SettingsFile settings;
    final TrustedSubnets trusted;
    final TunnelStep tunnel;
    final GossipLoop gossip;
    final Names names;
    final Reconciler reconciler;
    final Attachments attachments;
    final DockerEngine docker;
    final NamedNetworks networks;
    final CniEngine cni;
    final KeyRotation keyRotation;
    final ClockWatch clock;
    final Rejoiner rejoiner;
    final PendingPeerDialer pendingDialer;
    final Invitations invitations;
    final JoinServer joinServer;
    final SecretRotator secretRotator;
    final StatusReport report;
    final Diagnostics diagnostics;
    final NodeHealth health = new NodeHealth(this);
    final RouteHealth routes = new RouteHealth(this);
    final NodeMetrics metrics = new NodeMetrics(this);

    NodeParts(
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
        new ContainerRecovery(files.directory(), config.runDirectory(), node, host.random())
                .run(kernel);
        Containers containers =
                new Containers(
                        files.directory(),
                        attacher,
                        node.cluster().id(),
                        node.cluster().network(),
                        node.identity().id(),
                        host.random());
        KeyNotices notices =
                new KeyNotices(node.identity(), host.random(), this::learn, this::wake);
        this.prober =
                new Prober(
                        host,
                        node.cluster().id(),
                        config.runDirectory().resolve("relay"),
                        config.relayMbit(),
                        notices,
                        this::wake);
        this.paths = new Paths(NodeAddress.inside(node.cluster()), prober, this::wake);
        this.settings = new SettingsFile(files, node.settings());
        this.trusted =
                new TrustedSubnets(config.trusted(), node.cluster().network().prefix(), settings);
        this.tunnel =
                new TunnelStep(
                        host.tunnel(),
                        kernel,
                        node.cluster().id(),
                        node.identity().id(),
                        node.tunnelKey(),
                        config.tunnelPort(),
                        new TunnelKeys(node.identity(), node.secrets().getFirst()),
                        new KeyOwners(files),
                        paths,
                        prober::observe);
        this.gossip = new GossipLoop(host, node, files, Gossip.PORT, new Listener());
        this.keyRotation =
                new KeyRotation(
                        host,
                        files,
                        gossip,
                        notices::hasConfirmed,
                        config.services().keyRotation().orElse(null));
        this.filter = host.openFilter(config.runDirectory());
        this.names = new Names(host, node.cluster(), gossip, config.services().dnsIpv6());
        this.reconciler =
                new Reconciler(
                        new Reconciler.Parts(
                                host,
                                config,
                                node,
                                kernel,
                                filter,
                                containers,
                                trusted,
                                settings,
                                paths,
                                prober,
                                keyRotation,
                                names),
                        tunnel,
                        gossip);
        this.attachments = new Attachments(host, gossip, containers, reconciler);
        this.docker =
                new DockerEngine(
                        host,
                        files,
                        node.cluster(),
                        attachments,
                        gossip.networks(),
                        config.services().dockerSocket());
        gossip.networks().onChange(docker::wake);
        this.networks =
                new NamedNetworks(
                        host, node.cluster().network(), gossip, docker, reconciler::attached);
        this.cni = new CniEngine(files, node.cluster(), attachments);
        this.clock = new ClockWatch(host, keyRotation::clockWentBack);
        Rejoiner rejoiner = new Rejoiner(host, node, gossip, this::welcome);
        this.rejoiner = rejoiner;
        this.pendingDialer = new PendingPeerDialer(host, gossip, rejoiner);
        containers.avoid(gossip::pendingPeers);
        this.invitations =
                new Invitations(
                        host,
                        node,
                        files,
                        gossip,
                        rejoiner::exclusionReason,
                        reconciler::localSeeds);
        this.joinServer =
                new JoinServer(
                        host, node, gossip, rejoiner::exclusionReason, new Listener(), invitations);
        this.secretRotator =
                new SecretRotator(
                        host, files, gossip, config.services().secretRotation().orElse(null));
        this.report = new StatusReport(host, node, gossip, reconciler, secretRotator);
        this.diagnostics =
                new Diagnostics(
                        new Diagnostics.Parts(
                                host,
                                config,
                                node.cluster(),
                                filter,
                                gossip,
                                reconciler,
                                names::find,
                                names::check,
                                health::check,
                                prober,
                                rejoiner,
                                report::peers,
                                report::recentPeers));
    }

    void kernelChanged() {
        routes.kernelChanged();
        reconciler.wake();
    }

    private void wake() {
        reconciler.wake();
    }

    private void learn(NodeRecord record) {
        gossip.learn(record);
    }

    /// Adds what the join exchange returned, before the first pass of the reconciler.
    void welcome(JoinDialer.Welcome welcome) throws IOException {
        if (!isInTunnel(welcome.responder())) {
            paths.observed(welcome.joined().responder().id(), welcome.responder());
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
            clock.foreign(instance);
        }

        @Override
        public void recoveryDue(@Nullable NodeRecord target) {
            rejoiner.recover(target);
        }

        @Override
        public void secretDue(NodeRecord holder, int under) {
            rejoiner.fetchSecret(holder, under);
        }

        /// Where the newcomer came from is no endpoint to try: if a NAT is there, what comes
        /// unasked may cost it its port.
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
