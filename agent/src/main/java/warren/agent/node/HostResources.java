// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateProblems;
import warren.agent.machine.configcheck.PortTable;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.DesiredState;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.Forwarding;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.PolicyRules;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.websocket.WebSocketService;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.linux.route.Link;

/// The resources that a node uses on its machine: ports, links, rules and files. Checks that they
/// are free before a node is created, and releases them when it is removed. Stateless.
record HostResources(Host host, AgentConfig config, NodeFiles files) {

    /// A description of what is left of a node although its records are missing; null if nothing
    /// is.
    @Nullable Diagnosis leftovers() throws IOException {
        if (files.hasRemains()) {
            return StateProblems.recordsMissing(files.directory().path(NodeFiles.RECORDS));
        }
        return isTunnelRunning() ? StateProblems.allMissing(config.stateDirectory()) : null;
    }

    private boolean isTunnelRunning() throws IOException {
        try (Kernel kernel = host.openKernel()) {
            Link link = kernel.snapshot().link(config.interfaceName());
            return link != null && Snapshot.isOurs(link);
        }
    }

    /// Removes everything that a node leaves on this machine.
    void clear() throws IOException {
        files.directory().delete(NodeFiles.PENDING_JOIN);
        files.forget();
        WebSocketService.stop(config);
        host.tunnel().remove();
        host.tunnel().forDevices().remove();
        // A node that could not run has not detached its containers.
        deleteLinks(NodeNetwork::isContainerLink);
        clearKernel();
    }

    /// @return the deleted links
    List<Link> deleteLinks(Predicate<Link> which) throws IOException {
        try (Kernel kernel = host.openKernel()) {
            List<Link> links = kernel.snapshot().links().stream().filter(which).toList();
            for (Link link : links) {
                kernel.apply(new Change.DeleteLink(link.index()));
            }
            return links;
        }
    }

    /// Removes the eBPF programs, routes, VXLAN link and firewall rules, and restores the
    /// sysctls.
    void clearKernel() throws IOException {
        host.removeFastPath();
        host.removeFailClosedFilters();
        try (Kernel kernel = host.openKernel()) {
            Snapshot left = kernel.snapshot();
            List<Change> changes =
                    new ArrayList<>(KernelPlan.changes(DesiredState.nothing(), left, kernel));
            changes.addAll(PolicyRules.changes(List.of(), false, kernel.rules()));
            changes.addAll(Forwarding.off(left, kernel));
            changes.addAll(DockerBridge.restore(left));
            for (Change change : changes) {
                kernel.apply(change);
            }
        }
        try (PacketFilter filter = host.openFilter(config.runDirectory())) {
            filter.remove();
        }
        releasePorts();
        host.forwarders(config.runDirectory()).retain(Set.of());
        RuntimeBackup.delete(config.runDirectory());
    }

    /// Call it before the node opens any socket. The default ports lie in Linux's ephemeral range.
    void reservePorts() {
        host.reservePorts(new PortTable(config).numbers(), config.runDirectory());
    }

    private void releasePorts() {
        host.reservePorts(Set.of(), config.runDirectory());
    }

    /// Makes sure that after a failure this machine is not a node, even when the agent restarts.
    void undo(IOException failure) {
        releasePorts();
        try {
            files.forget();
            host.tunnel().remove();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /// Checks that a node can run here, before anything is created.
    void requireFree(Snapshot snapshot) throws IOException {
        host.refuseTakenJoinPort(config.joinPort());
        refuseTakenTunnelPort(snapshot);
        try (PacketFilter filter = host.openFilter(config.runDirectory())) {
            filter.checkSupport();
        }
    }

    /// A tunnel that already runs holds its own port, so that one is not checked.
    void refuseTakenTunnelPort(Snapshot snapshot) throws IOException {
        if (snapshot.link(host.tunnel().interfaceName()) != null) {
            return;
        }
        int port = config.tunnelPort();
        try {
            host.refuseTakenTunnelPort(port);
        } catch (SocketException e) {
            String reason = PortHolder.UDP.explain(e, port);
            throw RefusedException.of(
                    "cannot use UDP " + port + " for the tunnel: " + reason,
                    "choose another port in " + AgentConfig.FILE);
        }
    }
}
