// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.config.AgentConfig;
import warren.agent.container.Attacher;
import warren.agent.container.Container;
import warren.agent.host.Host;
import warren.agent.kernel.Kernel;
import warren.agent.member.JoinDialer;
import warren.agent.store.NodeFiles;
import warren.agent.store.SavedNode;
import warren.cluster.node.MemberState;
import warren.control.Finding;
import warren.control.Membership;
import warren.control.Problem;
import warren.control.RefusedException;
import warren.control.Status;

/// A running node that belongs to a cluster: starts its parts and stops them, and takes leave of
/// the others. Thread-safe.
final class JoinedNode implements AutoCloseable {
    private static final Logger LOG = System.getLogger(JoinedNode.class.getName());

    /// How long a node that leaves goes on gossiping. It announces that it leaves five times a
    /// second, to three other nodes each time.
    private static final long LEAVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Several gossip probes, each of which a reachable peer answers.
    private static final long CONTACT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeComponents parts;

    private @Nullable Closeable events;
    private volatile long instance;

    private JoinedNode(NodeComponents parts) {
        this.parts = parts;
    }

    /// What the API asks of this node.
    NodeApiHandler api() {
        return parts.api;
    }

    NodeComponents parts() {
        return parts;
    }

    Status status() {
        return parts.report.status(parts.diagnostics.health().assess(), parts.keyRotation.status());
    }

    /// Starts a node whose files are saved.
    static JoinedNode start(Host host, AgentConfig config, SavedNode node, NodeFiles files)
            throws IOException {
        return start(host, config, new Restart(node, node.own().content().instance()), files);
    }

    static JoinedNode start(Host host, AgentConfig config, Restart restart, NodeFiles files)
            throws IOException {
        SavedNode node = restart.node();
        JoinedNode joined = make(host, config, node, files);
        joined.instance = restart.instance();
        if (node.own().content().instance() != restart.instance()) {
            joined.parts.gossip.names().deferUntilNewRecord();
        }
        try {
            joined.events = host.watch(joined.parts::kernelChanged);
            joined.parts.gossip.start();
            // Invitations are checked against the evictions, which gossip has now loaded.
            joined.parts.joinServer.open(config.joinPort());
            joined.parts.paths.start();
            joined.parts.secretRotator.start();
        } catch (IOException e) {
            try {
                joined.close();
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        joined.parts.reconciler.start();
        joined.parts.diagnostics.start();
        joined.startDocker();
        return joined;
    }

    private void startDocker() {
        try {
            parts.docker.start();
        } catch (IOException e) { // the node runs all the same
            LOG.log(Level.WARNING, "cannot start the Docker plugin reason={0}", e.getMessage());
        }
    }

    /// A damaged file is found here: nothing stays open then.
    private static JoinedNode make(Host host, AgentConfig config, SavedNode node, NodeFiles files)
            throws IOException {
        Kernel kernel = host.openKernel();
        Attacher attacher = null;
        try {
            attacher = host.openAttacher();
            return new JoinedNode(new NodeComponents(host, config, node, files, kernel, attacher));
        } catch (IOException e) {
            if (attacher != null) {
                attacher.close();
            }
            kernel.close();
            throw e;
        }
    }

    /// Stops everything except the tunnel, the routes and the containers: the last part here first,
    /// and each although others fail.
    @Override
    public void close() throws IOException {
        try (parts.kernel;
                parts.attacher;
                Closeable _ = parts.paths::stop;
                Closeable _ = parts.gossip::stop;
                Closeable _ = parts.secretRotator::stop;
                parts.names;
                Closeable _ = parts.reconciler::stop;
                Closeable _ = events;
                parts.joinServer;
                parts.diagnostics;
                parts.docker) {
            LOG.log(Level.DEBUG, "node stops");
        }
    }

    /// Reports when an earlier agent of this node started.
    void startedBefore(long epochSeconds) {
        parts.clock.startedAt(epochSeconds);
    }

    /// Publishes the record of this start, unless that has been done.
    void catchUp() {
        if (parts.gossip.view().own().content().instance() != instance) {
            parts.gossip.publish(
                    content ->
                            content.restarted(
                                            instance,
                                            content.wireguardKey(),
                                            parts.config.joinPort())
                                    .withSequence(content.sequence()));
        }
    }

    Membership membership() {
        return parts.report.membership();
    }

    /// Waits until the kernel is configured and gossip listens, so that the API answers only then.
    void settle() throws IOException {
        parts.reconciler.passNow();
        parts.gossip.listen();
    }

    /// Adds what the member said that admitted this node, and gives the tunnel time to reach it. If
    /// it does not come up, `status` reports that as soon as the join is over.
    void welcome(JoinDialer.Welcome welcome) throws IOException {
        parts.welcome(welcome);
        try {
            parts.reconciler.awaitTunnel(welcome.joined().responder());
        } catch (IOException e) { // the join has succeeded anyway
            LOG.log(Level.WARNING, "cannot monitor the tunnel reason={0}", e.getMessage());
        }
    }

    /// Tells the other nodes that this one leaves, and detaches its containers. The caller then
    /// closes the node and deletes the membership on disk.
    ///
    /// @return false if there are peers to tell and none was in contact
    boolean leave(boolean force) throws IOException {
        List<Container> attached = parts.containers();
        if (!attached.isEmpty() && !force) {
            throw new RefusedException(
                    new Problem(
                            attached.size() + " container(s) still use this node",
                            "stop them, or run `warren detach NAME` for those attached"
                                    + " manually, or leave with --force"));
        }
        Finding unsavable = attached.isEmpty() ? null : parts.files.directory().repair();
        if (unsavable != null) { // else it would fail with some of them detached
            throw new RefusedException(new Problem(unsavable.line(), null));
        }
        parts.docker.leave(force);
        parts.cni.leave();
        parts.attachments.detachAll(attached.stream().map(Container::name).toList());
        parts.secretRotator.stop();
        boolean reached = !hasPeers() || awaitContact();
        parts.gossip.leave();
        try {
            parts.host.sleep(LEAVE_NANOS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        parts.paths.stopRelay();
        return reached;
    }

    private boolean hasPeers() {
        return parts.rejoiner.exclusionReason() == null
                && parts.gossip.view().members().stream()
                        .anyMatch(
                                it ->
                                        it.state() != MemberState.LEFT
                                                && it.state() != MemberState.FORGOTTEN);
    }

    /// Peers do not acknowledge a leave, so contact is checked just before it.
    private boolean awaitContact() {
        long start = parts.host.nanoTime();
        try {
            while (!parts.gossip.hasHeardSince(start)
                    && parts.host.nanoTime() - start < CONTACT_NANOS) {
                parts.host.sleep(TimeUnit.MILLISECONDS.toNanos(50));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return parts.gossip.hasHeardSince(start);
    }
}
