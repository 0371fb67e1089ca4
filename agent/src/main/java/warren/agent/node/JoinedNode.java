// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.engine.cni.CniEngine;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.device.Device;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.join.JoinDialer;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.Membership;
import warren.control.Status;
import warren.control.text.NameList;

/// A running node that belongs to a cluster: starts and stops its components, and leaves the
/// cluster. Thread-safe.
final class JoinedNode implements AutoCloseable {
    private static final Logger LOG = System.getLogger(JoinedNode.class.getName());

    /// How long a leaving node keeps gossiping. It announces the leave five times a second, to
    /// three other nodes each time.
    private static final long LEAVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int NAMES_SHOWN = 10;

    /// Several gossip probes, each of which a reachable peer answers.
    private static final long CONTACT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeComponents components;
    private final NodeCore core;

    private @Nullable Closeable events;
    private final long instance;

    private JoinedNode(NodeComponents components, long instance) {
        this.components = components;
        this.core = components.core;
        this.instance = instance;
    }

    NodeComponents components() {
        return components;
    }

    Status status() {
        var health = components.diagnostics.health().assess();
        return components.report.status(health, components.dataPlane.keyRotation.status());
    }

    Scrape metrics() throws IOException {
        var scrape =
                new Scrape(true, components.diagnostics.health().assessWithoutWaiting().findings());
        components.registry.collectMetrics(scrape);
        return scrape;
    }

    /// Starts a node whose files are saved.
    static JoinedNode start(Host host, AgentConfig config, Restart restart, NodeFiles files)
            throws IOException {
        JoinedNode joined =
                new JoinedNode(create(host, config, restart.node(), files), restart.instance());
        joined.startComponents();
        return joined;
    }

    private void startComponents() throws IOException {
        if (core.saved().own().content().instance() != instance) {
            components.gossip.names().deferUntilNewRecord();
        }
        try {
            events = core.host().watch(components::kernelChanged);
            components.gossip.start();
            components.events.start();
            // Invitations are checked against the evictions, which gossip has now loaded.
            components.joins.server.open(core.config().joinPort());
            components.dataPlane.webSockets.start();
            components.dataPlane.paths.start();
            components.secretRotator.start();
        } catch (IOException e) {
            try {
                close();
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        components.reconciler.start();
        core.socket().start();
        components.discovery.start();
        try {
            components.docker.start();
        } catch (IOException e) { // the node runs without it
            LOG.log(Level.WARNING, "cannot start the Docker plugin reason={0}", e.getMessage());
        }
    }

    /// Fails if a state file is damaged, and then leaves nothing open.
    private static NodeComponents create(
            Host host, AgentConfig config, SavedNode node, NodeFiles files) throws IOException {
        Kernel kernel = host.openKernel();
        Attacher attacher = null;
        try {
            attacher = host.openAttacher();
            return new NodeComponents(host, config, node, files, kernel, attacher);
        } catch (IOException e) {
            if (attacher != null) {
                attacher.close();
            }
            kernel.close();
            throw e;
        }
    }

    /// Stops everything except the tunnel, the routes and the containers. The components stop in
    /// the reverse order of this list, each even if another fails.
    @Override
    public void close() throws IOException {
        try (Kernel _ = core.kernel();
                components.attacher;
                Closeable _ = components.dataPlane.paths::stop;
                Closeable _ = components.events::stop;
                Closeable _ = components.gossip::stop;
                Closeable _ = components.secretRotator::stop;
                components.dataPlane.names;
                Closeable _ = components.reconciler::stop;
                Closeable _ = events;
                components.joins.server;
                AgentSocket _ = core.socket();
                components.docker;
                components.discovery) {
            LOG.log(Level.DEBUG, "stopping the node");
        }
    }

    /// Publishes the record of this start, unless that has been done.
    void publishStartRecord() {
        if (components.gossip.view().own().content().instance() != instance) {
            int port = core.config().joinPort();
            components.gossip.publish(
                    it ->
                            it.restarted(instance, it.wireguardKey(), port)
                                    .withSequence(it.sequence()));
        }
    }

    Membership membership() {
        return components.report.membership();
    }

    /// Waits until the kernel is configured and gossip listens, so that the API answers only then.
    void settle() throws IOException {
        components.reconciler.passNow();
        components.gossip.listen();
    }

    /// Applies the response of the member that admitted this node, and gives the tunnel time to
    /// reach it. If it does not come up, `status` reports that as soon as the join is over.
    void welcome(JoinDialer.Welcome welcome) throws IOException {
        components.welcome(welcome);
        try {
            components.reconciler.passNow(); // on an overloaded host, the pass may finish later
            NodeRecord responder = welcome.joined().responder();
            components.gossip.connect(responder.id());
            components.reconciler.awaitTunnel(responder);
            if (components
                    .dataPlane
                    .paths
                    .contact(responder.id())
                    .isConnected(core.host().instant())) {
                // The first container must not start without the rules of its network.
                NetworkTable _ = components.gossip.networks().awaitTable(responder.id());
            }
        } catch (IOException e) { // the join has succeeded anyway
            LOG.log(Level.WARNING, "cannot wait for the tunnel reason={0}", e.getMessage());
        }
    }

    /// Tells the other nodes that this one leaves, and detaches its containers. The caller then
    /// closes the node and deletes the membership on disk.
    ///
    /// @return false if there are peers to tell and none was in contact
    boolean leave(boolean force) throws IOException {
        List<Member> others = components.gossip.view().listed();
        if (!force
                && !core.saved().own().isWorker()
                && !others.isEmpty()
                && others.stream().allMatch(it -> it.record().isWorker())) {
            throw Diagnosis.of("this node is the last admin")
                    .because("the workers could never add or evict a node, or change a rule")
                    .fix("first add another admin", "warren invite")
                    .fix("give up the cluster", "warren leave --force")
                    .refusal();
        }
        List<Container> attached = components.dataPlane.attachments.all();
        List<String> exposed =
                core.map().get().local().exposed().stream().map(ExposedMachine::name).toList();
        if (!exposed.isEmpty() && !force) {
            throw Diagnosis.of(
                            "this node still exposes machines: "
                                    + NameList.of(exposed, NAMES_SHOWN))
                    .fix("remove them with `warren expose remove NAME`")
                    .fix("delete them all and leave", "warren leave --force")
                    .refusal();
        }
        if (!attached.isEmpty() && !force) {
            throw Diagnosis.of(
                            "containers still use this node: "
                                    + NameList.of(Container.titles(attached), NAMES_SHOWN))
                    .fix("stop them, and run `warren detach NAME` for those attached manually")
                    .fix("disconnect them and leave", "warren leave --force")
                    .refusal();
        }
        List<String> devices =
                core.map().get().local().devices().stream()
                        .filter(Device::isFirst)
                        .map(Device::name)
                        .toList();
        if (!devices.isEmpty() && !force) {
            throw Diagnosis.of(
                            "this node is still the gateway of devices: "
                                    + NameList.of(devices, NAMES_SHOWN))
                    .fix("remove them with `warren device remove NAME`")
                    .fix("delete them all and leave", "warren leave --force")
                    .refusal();
        }
        Diagnosis unsavable = attached.isEmpty() ? null : core.files().directory().repair();
        if (unsavable != null) { // or it would fail with only some of them detached
            throw unsavable.refusal();
        }
        components.docker.leave(force);
        components.stranded.remember(attached);
        CniEngine.uninstall(core.files());
        components.reconciler.run(components.dataPlane.exposed::removeAll);
        components.dataPlane.attachments.detachAll(attached.stream().map(Container::name).toList());
        components.secretRotator.stop();
        components.joins.secretFile.stop();
        boolean reached = !hasPeers() || awaitContact() || core.rejoiner().isDenied();
        components.gossip.leave();
        core.host().await(() -> false, LEAVE_NANOS, LEAVE_NANOS);
        components.dataPlane.paths.stopRelay();
        return reached;
    }

    private boolean hasPeers() {
        return core.rejoiner().exclusion() == null && !components.gossip.view().listed().isEmpty();
    }

    /// Peers do not acknowledge a leave, so contact is checked just before it.
    private boolean awaitContact() {
        long start = core.host().nanoTime();
        return core.host()
                .await(() -> components.gossip.hasHeardSince(start), POLL_NANOS, CONTACT_NANOS);
    }
}
