// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.member.MembersView;
import warren.agent.member.Ownership;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// The names of all containers and nodes in the cluster at one moment. Immutable.
final class NameTable {
    /// Only the addresses of the best rank are returned.
    private enum Rank {
        HEALTHY,
        UNHEALTHY,
        NODE,
        ON_DEAD_NODE
    }

    private record Node(NodeId id, String name, boolean dead, NodeNames names) {}

    private final MembersView view;
    private final List<NamedAddress> own;
    private final Map<NodeId, List<NamedAddress>> others;
    private final OverlayNetwork overlay;
    private final Ownership ownership;
    private final Map<NodeId, Node> nodes = new LinkedHashMap<>();

    /// @param own what this node publishes
    /// @param others what other nodes publish; it counts only for addresses that they own
    /// @param previous a table whose unchanged parts are reused
    @SuppressWarnings("ReferenceEquality") // a view is replaced as a whole
    NameTable(
            ClusterDescriptor cluster,
            MembersView view,
            List<NamedAddress> own,
            Map<NodeId, List<NamedAddress>> others,
            @Nullable NameTable previous) {
        this.view = view;
        this.own = own;
        this.others = others;
        this.overlay = cluster.network();
        this.ownership =
                previous != null && previous.view == view
                        ? previous.ownership
                        : Ownership.of(cluster, view);
        add(view.own(), false, own, previous);
        for (Member peer : ownership.peers()) {
            add(
                    peer.record(),
                    peer.state() == MemberState.DEAD,
                    others.getOrDefault(peer.id(), List.of()),
                    previous);
        }
    }

    private void add(
            NodeRecord record,
            boolean dead,
            List<NamedAddress> published,
            @Nullable NameTable previous) {
        Node old = previous == null ? null : previous.nodes.get(record.id());
        NodeNames names =
                old != null && old.names.published().equals(published)
                        ? old.names
                        : new NodeNames(published);
        nodes.put(
                record.id(),
                new Node(record.id(), NamedAddress.ofTitle(record.name()), dead, names));
    }

    @SuppressWarnings("ReferenceEquality") // each is replaced as a whole
    boolean isBuiltFrom(
            MembersView view, List<NamedAddress> own, Map<NodeId, List<NamedAddress>> others) {
        return this.view == view && this.own == own && this.others == others;
    }

    /// The IPv4 addresses of a name on the given networks, local ones first.
    ///
    /// @param withNodes whether a node's own name counts
    List<IpAddress> find(String name, Predicate<ContainerNetwork> networks, boolean withNodes) {
        String key = NameEncoding.key(name);
        List<IpAddress> found = new ArrayList<>();
        Rank best = Rank.ON_DEAD_NODE;
        for (Node node : nodes.values()) {
            for (IpAddress address : node.names.addresses(key)) {
                boolean isNode = node.name.equals(name) && node.names.hasSingleName(address);
                Rank rank = rank(node, address, isNode);
                if ((isNode && !withNodes)
                        || rank.compareTo(best) > 0
                        || !counts(node, address, networks)) {
                    continue;
                }
                if (rank != best) {
                    found.clear();
                    best = rank;
                }
                found.add(address);
            }
        }
        return found;
    }

    private static Rank rank(Node node, IpAddress address, boolean isNode) {
        if (node.dead) {
            return Rank.ON_DEAD_NODE;
        }
        if (isNode) {
            return Rank.NODE;
        }
        return node.names.isHealthy(address) ? Rank.HEALTHY : Rank.UNHEALTHY;
    }

    private boolean counts(Node node, IpAddress address, Predicate<ContainerNetwork> networks) {
        boolean owns = node.id.equals(view.own().id()) || node.id.equals(ownership.owner(address));
        return owns && networks.test(overlay.around(address));
    }

    boolean hasNamesUnder(String name, Predicate<ContainerNetwork> networks) {
        for (Node node : nodes.values()) {
            if (node.names.addressesUnder(name).anyMatch(it -> counts(node, it, networks))) {
                return true;
            }
        }
        return false;
    }

    /// The name of the container or node with this address; null if there is none.
    @Nullable String nameOf(IpAddress address) {
        Node owner =
                nodes.get(Objects.requireNonNullElse(ownership.owner(address), view.own().id()));
        return owner == null ? null : owner.names.titleOf(address);
    }

    /// The containers on these networks whose names are about to arrive.
    Set<IpAddress> starting(Predicate<ContainerNetwork> networks) {
        Set<IpAddress> found = new HashSet<>();
        for (Node node : nodes.values()) {
            for (IpAddress address : node.names.startingAddresses()) {
                if (!node.dead && counts(node, address, networks)) {
                    found.add(address);
                }
            }
        }
        return found;
    }
}
