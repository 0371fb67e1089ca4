// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.container.Containers;
import warren.agent.firewall.HostFirewall;
import warren.agent.firewall.NftRuleset;
import warren.agent.firewall.PacketFilter;
import warren.agent.kernel.Change;
import warren.agent.kernel.DesiredState;
import warren.agent.kernel.Forwarding;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.KernelPlan;
import warren.agent.kernel.NodeNetwork;
import warren.agent.kernel.PolicyRules;
import warren.agent.kernel.Snapshot;
import warren.agent.member.Ownership;
import warren.agent.path.SelectedPaths;
import warren.agent.problem.ProblemCode;
import warren.agent.problem.ProblemException;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeAddress;
import warren.control.Finding;
import warren.linux.route.Link;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The part of reconciling that compares the host's network and firewall with what this node needs,
/// and applies the differences. Confined to the reconcile loop.
final class KernelStep {
    private static final Logger LOG = System.getLogger(KernelStep.class.getName());

    private final Reconciler.Parts parts;
    private final Kernel kernel;
    private final PacketFilter filter;
    private final Containers containers;
    private final TunnelStep tunnel;
    private final VxlanStep vxlan;
    private final KernelComparison comparison = new KernelComparison();

    /// Containers whose address is another's by right.
    private Set<String> isolated = Set.of();

    /// Links of Docker's bridge, see [#isolate].
    private Set<Integer> isolatedPorts = Set.of();

    private @Nullable DesiredState desired;

    KernelStep(Reconciler.Parts parts, TunnelStep tunnel, VxlanStep vxlan) {
        this.parts = parts;
        this.kernel = parts.kernel();
        this.filter = parts.filter();
        this.containers = parts.containers();
        this.tunnel = tunnel;
        this.vxlan = vxlan;
    }

    /// See [KernelComparison#invalidate].
    void invalidate() {
        comparison.invalidate();
    }

    /// Takes these containers off the network from now on, and lets all others use it.
    void isolate(Set<String> losers) {
        isolated = losers;
    }

    /// The guard comes first of all: what follows lets packets in. Where there is none, nothing is
    /// forwarded.
    void applyRuleset(Snapshot snapshot) throws IOException {
        try {
            updateRuleset(snapshot);
        } catch (IOException e) {
            Finding failure =
                    ProblemException.finding(
                            e, ProblemCode.RULESET_FAILED, "check that `nft` works");
            if (!filter.isRulesetLoaded()) {
                for (Change change : KernelPlan.closed(snapshot)) {
                    kernel.apply(change);
                }
                throw new ProblemException(
                        new Finding(
                                failure.code(),
                                "all overlay traffic is stopped: " + failure.cause(),
                                failure.remedy(),
                                failure.command(),
                                null),
                        e);
            }
            throw new ProblemException(failure, e);
        }
    }

    private void updateRuleset(Snapshot snapshot) throws IOException {
        filter.applyRuleset(ruleset(snapshot));
    }

    /// Has the guard know all containers now.
    void updateRuleset() throws IOException {
        updateRuleset(kernel.snapshot());
    }

    void openFirewall(Snapshot snapshot, List<Finding> found) {
        List<String> bridges = new HostNetwork(snapshot).otherBridges();
        try {
            filter.open(
                    HostFirewall.rules(
                            tunnel.interfaceName(), NodeNetwork.CONTAINER_LINKS, bridges));
        } catch (IOException e) {
            found.add(
                    ProblemCode.IPTABLES_FAILED.of(
                            "this host's firewall may drop container traffic, and Warren cannot add its rules: "
                                    + e.getMessage(),
                            "install iptables"));
        }
    }

    private NftRuleset ruleset(Snapshot snapshot) throws IOException {
        var cluster = parts.node().cluster();
        return new NftRuleset(
                tunnel.interfaceName(),
                List.of(cluster.network().prefix(), NodeAddress.containers(cluster.id())),
                NodeAddress.nodes(cluster.id()),
                containers.all().stream().map(this::sourceFilter).toList(),
                Forwarding.enabledByWarren(snapshot, kernel),
                parts.prober().ports(parts.config().tunnelPort()),
                vxlan.near(),
                isolation(cluster),
                parts.config().served());
    }

    private NftRuleset.Isolation isolation(ClusterDescriptor cluster) {
        IpPrefix all = cluster.network().separate();
        List<IpPrefix> here =
                containers.all().stream()
                        .map(container -> cluster.network().around(container.address()))
                        .filter(network -> !network.isCommon())
                        .distinct()
                        .sorted(Comparator.comparing(ContainerNetwork::number))
                        .flatMap(network -> network.prefixes(cluster.id()).stream())
                        .toList();
        return all == null || here.isEmpty()
                ? NftRuleset.Isolation.NONE
                : new NftRuleset.Isolation(
                        List.of(all, NodeAddress.container(cluster.id(), all)), here);
    }

    /// A container whose address is another's by right may send nothing.
    private NftRuleset.SourceFilter sourceFilter(Container container) {
        List<IpAddress> own = List.of(container.address(), containers.ipv6(container));
        return new NftRuleset.SourceFilter(
                container.hostInterface(), isolated.contains(container.name()) ? List.of() : own);
    }

    /// Sets links, addresses and routes.
    ///
    /// @param link the index of the tunnel's interface
    void apply(Ownership facts, SelectedPaths selectedPaths, int link, List<Finding> found)
            throws IOException {
        Snapshot snapshot = kernel.snapshot();
        Link now = snapshot.link(link);
        if (now == null) {
            throw new IOException("the tunnel's interface has just gone");
        }
        if (desired == null && parts.node().cluster().network().flat()) {
            kernel.removeObsoleteRules(); // once, after nftables has taken over from them
        }
        apply(
                PolicyRules.changes(PolicyRules.prefixes(parts.node().cluster()), kernel.rules()),
                found);
        removeStrayLinks(snapshot);
        isolate(snapshot, found);
        DesiredState next = network(facts, selectedPaths, now, snapshot).desiredState();
        List<Change> changes = comparison.changes(next, snapshot, kernel);
        boolean disturbed = !changes.isEmpty() && next.equals(desired);
        desired = next;
        if (apply(changes, found) && disturbed) {
            LOG.log(
                    Level.INFO,
                    "another program changed routes or links; repaired count={0} first={1}",
                    changes.size(),
                    changes.getFirst());
        }
    }

    /// Each container of Docker has an interface on one bridge, for the way to the outside.
    /// Docker's firewall drops what they send each other there, but not frames with a VLAN tag:
    /// containers of separate networks could meet.
    private void isolate(Snapshot snapshot, List<Finding> found) {
        Link bridge = snapshot.link(NodeNetwork.DOCKER_BRIDGE);
        if (bridge == null || isolation(parts.node().cluster()).here().isEmpty()) {
            return;
        }
        Set<Integer> ports = new HashSet<>();
        for (Link link : snapshot.links()) {
            boolean done = isolatedPorts.contains(link.index());
            if (link.master() == bridge.index()
                    && (done || apply(List.of(new Change.IsolatePort(link.index())), found))) {
                ports.add(link.index());
            }
        }
        isolatedPorts = ports;
    }

    /// @return whether all went well
    @CanIgnoreReturnValue
    boolean apply(List<Change> changes, List<Finding> found) {
        int before = found.size();
        for (Change change : changes) {
            try {
                kernel.apply(change);
                LOG.log(Level.DEBUG, "kernel changed change={0}", change);
            } catch (IOException e) {
                found.add(ReconcileStatus.failure(e));
            }
        }
        return found.size() == before;
    }

    private NodeNetwork network(
            Ownership facts, SelectedPaths selectedPaths, Link link, Snapshot snapshot) {
        var cluster = parts.node().cluster();
        List<NodeNetwork.Peer> peers =
                facts.others().stream()
                        .map(
                                record ->
                                        new NodeNetwork.Peer(
                                                NodeAddress.of(cluster.id(), record.id()),
                                                facts.overlayPrefixes(record),
                                                selectedPaths.mtu(record.id()),
                                                selectedPaths.vxlan(record.id())))
                        .toList();
        List<IpAddress> host = new ArrayList<>();
        IpAddress own = containers.hostAddress();
        if (own != null) {
            host.add(own);
            host.add(NodeAddress.container(cluster.id(), own));
        }
        return new NodeNetwork(
                link,
                vxlan.device(snapshot),
                selectedPaths.mtu(),
                NodeAddress.nodes(cluster.id()),
                NodeAddress.of(cluster.id(), parts.node().identity().id()),
                List.of(cluster.network().prefix(), NodeAddress.containers(cluster.id())),
                host,
                peers,
                ports(snapshot));
    }

    private List<NodeNetwork.Port> ports(Snapshot snapshot) {
        return containers.all().stream()
                .filter(container -> !isolated.contains(container.name()))
                .map(container -> port(container, snapshot))
                .filter(Objects::nonNull)
                .toList();
    }

    private NodeNetwork.@Nullable Port port(Container container, Snapshot snapshot) {
        Link host = snapshot.link(container.hostInterface());
        if (host == null) {
            return null;
        }
        return new NodeNetwork.Port(
                host,
                container.address(),
                containers.ipv6(container),
                NodeNetwork.gateways(parts.node().cluster().network().around(container.address())));
    }

    /// A pair whose container was never recorded: the agent ended while it attached it.
    private void removeStrayLinks(Snapshot snapshot) throws IOException {
        Set<String> known = new HashSet<>();
        containers.all().forEach(container -> known.add(container.hostInterface()));
        for (Link link : snapshot.links()) {
            if (NodeNetwork.isContainerLink(link) && !known.contains(link.name())) {
                kernel.apply(new Change.DeleteLink(link.index()));
            }
        }
    }
}
