// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.device.Device;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.NodeRef;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;
import warren.paths.TunnelMtu;

/// Who owns each address, which peers exist and how each is reached. An immutable, pure function of
/// the members, the discovered paths and this node's own state.
public final class NetworkMap {
    /// How long a starting agent waits for a current picture of the cluster, before it replaces
    /// what the previous agent has told proxies and containers about replicas.
    public static final Duration CATCH_UP = Duration.ofSeconds(30);

    /// WireGuard pads packets to a multiple of this: whitepaper section 5.4.6.
    private static final int PADDING = 16;

    /// The part that depends only on the members.
    private record Index(
            MembersView view,
            Map<NodeId, Member> byId,
            List<Member> peers,
            List<Member> tunnelPeers,
            boolean hasWorkers,
            ClaimIndex claims) {}

    private final ClusterDescriptor cluster;
    private final Index index;
    private final PathSnapshot paths;
    private final LocalState local;
    private final int mtu;

    private NetworkMap(
            ClusterDescriptor cluster, Index index, PathSnapshot paths, LocalState local) {
        this.cluster = cluster;
        this.index = index;
        this.paths = paths;
        this.local = local;
        int widest =
                paths.paths().values().stream()
                        .mapToInt(it -> it.selected().mtu())
                        .max()
                        .orElse(local.linkMtu());
        this.mtu = local.linkMtu() == 0 ? 0 : Math.max(widest, TunnelMtu.MIN);
    }

    public static NetworkMap of(
            ClusterDescriptor cluster, MembersView view, PathSnapshot paths, LocalState local) {
        return new NetworkMap(cluster, index(view, new ClaimIndex(cluster, view)), paths, local);
    }

    /// The same as [#of]. Most changes of members leave their claims as they are.
    NetworkMap with(MembersView view, PathSnapshot nextPaths, LocalState nextLocal) {
        ClaimIndex claims =
                ClaimIndex.haveSameClaims(index.view, view)
                        ? index.claims
                        : new ClaimIndex(cluster, view);
        return new NetworkMap(cluster, index(view, claims), nextPaths, nextLocal);
    }

    private static Index index(MembersView view, ClaimIndex claims) {
        List<Member> all = view.members();
        return new Index(
                view,
                all.stream().collect(Collectors.toUnmodifiableMap(Member::id, it -> it)),
                view.listed(),
                all.stream().filter(it -> it.state() != MemberState.LEFT).toList(),
                view.hasWorkers(),
                claims);
    }

    /// The same as [#of] with this map's members, whose addresses are not assigned again.
    NetworkMap with(PathSnapshot nextPaths, LocalState nextLocal) {
        return new NetworkMap(cluster, index, nextPaths, nextLocal);
    }

    public ClusterDescriptor cluster() {
        return cluster;
    }

    public MembersView view() {
        return index.view;
    }

    public NodeRecord own() {
        return index.view.own();
    }

    public PathSnapshot paths() {
        return paths;
    }

    public LocalState local() {
        return local;
    }

    /// Another node in any state; null if it is unknown.
    public @Nullable Member member(NodeId id) {
        return index.byId.get(id);
    }

    /// The other node that has this address inside the tunnel, in any state; null if there is none.
    public @Nullable Member memberAt(IpAddress address) {
        Member member = address.isV4() ? null : member(NodeId.of(address));
        return member != null && member.address().equals(address) ? member : null;
    }

    /// Another node's name, or its ID if it is unknown.
    public String name(NodeId id) {
        Member member = member(id);
        return member == null ? id.toString() : member.record().name();
    }

    /// Every other node that has neither left nor been forgotten, by ID.
    public List<Member> peers() {
        return index.peers;
    }

    /// The nodes that the tunnel accepts packets from. Includes forgotten nodes, so that they can
    /// reconnect.
    public List<Member> tunnelPeers() {
        return index.tunnelPeers;
    }

    /// [MembersView#hasWorkers], without visiting the members.
    public boolean hasWorkers() {
        return index.hasWorkers;
    }

    public boolean isOtherWorker(@Nullable NodeId node) {
        Member member = node == null ? null : member(node);
        return member != null && member.record().isWorker();
    }

    /// The node to which packets for a container address of either family go; null if there is
    /// none.
    public @Nullable NodeId owner(IpAddress address) {
        IpAddress ipv4 = ipv4(address);
        return ipv4 == null ? null : index.claims.owner(ipv4);
    }

    /// This node's container with an address of either family; null if there is none.
    public @Nullable Container container(IpAddress address) {
        IpAddress ipv4 = ipv4(address);
        return local.containers().stream()
                .filter(it -> it.address().equals(ipv4))
                .findFirst()
                .orElse(null);
    }

    /// This node's device with an address; null if there is none.
    public @Nullable Device device(IpAddress address) {
        return local.devices().stream()
                .filter(it -> it.address().equals(address))
                .findFirst()
                .orElse(null);
    }

    /// Null unless this node has a restricted container or device with an address of either family.
    public @Nullable Restricted restricted(IpAddress address) {
        Container container = container(address);
        if (container != null) {
            return Restricted.of(container, local.protections());
        }
        Device device = device(address);
        return device == null ? null : Restricted.of(device, local.protections());
    }

    /// A container's IPv6 address ends with its IPv4 address. Null for any other IPv6 address.
    public @Nullable IpAddress ipv4(IpAddress address) {
        IpAddress ipv4 = IpAddress.v4((int) address.low());
        return address.isV4() || address.equals(NodeAddress.container(cluster.id(), ipv4))
                ? ipv4
                : null;
    }

    /// The IPv4 form of an address in the overlay network, or a node address as it is. Null for any
    /// other address.
    public @Nullable IpAddress inOverlay(IpAddress address) {
        IpAddress ipv4 = ipv4(address);
        if (ipv4 != null) {
            return cluster.network().prefix().contains(ipv4) ? ipv4 : null;
        }
        return NodeAddress.nodes(cluster.id()).contains(address) ? address : null;
    }

    /// The node that owns a result of [#inOverlay]; null if there is none.
    public @Nullable NodeId nodeAt(IpAddress address) {
        return address.isV4() ? owner(address) : NodeId.of(address);
    }

    /// The name and ID of any node, including this one.
    public NodeRef ref(NodeId id) {
        return new NodeRef(id.equals(own().id()) ? own().name() : name(id), id.toString());
    }

    /// The node's IPv4 prefixes in the overlay network, except those lost to an earlier claim.
    public List<IpPrefix> blocks(NodeRecord record) {
        return index.claims.prefixes(record).blocks();
    }

    /// The same prefixes, each followed by its IPv6 prefix.
    public List<IpPrefix> overlayPrefixes(NodeRecord record) {
        return index.claims.prefixes(record).bothFamilies();
    }

    /// The node's allowed IPs in WireGuard.
    public List<IpPrefix> allowedIps(NodeRecord record) {
        List<IpPrefix> all = new ArrayList<>(index.claims.prefixes(record).allowed());
        all.add(IpPrefix.of(NodeAddress.of(cluster.id(), record.id())));
        return all;
    }

    /// The address from which a peer may send by VXLAN; null if it may not. This node accepts it
    /// before it uses VXLAN itself. WireGuard must have verified the peer there: at another site
    /// with the same subnet, the address belongs to a different host.
    public @Nullable IpAddress vxlanSender(NodeRecord peer) {
        PathSnapshot.Path path = paths.paths().get(peer.id());
        IpAddress known =
                path == null || path.verified() == null
                        ? local.vxlan().inherited().get(peer.id())
                        : path.verified();
        return known != null
                        && SharedSubnets.addresses(local.vxlan().trusted(), peer.content())
                                .contains(known)
                ? known
                : null;
    }

    /// Null until path discovery knows the peer. A dead peer gets no VXLAN packets: its agent may
    /// not have learned that this node trusts the subnet, and its firewall would drop them.
    public @Nullable SelectedPath path(NodeId id) {
        PathSnapshot.Path path = paths.paths().get(id);
        Member peer = member(id);
        if (path == null || peer == null) {
            return null;
        }
        if (path.selected() instanceof SelectedPath.Vxlan vxlan
                && (peer.state() == MemberState.DEAD
                        || !vxlan.remote().equals(vxlanSender(peer.record())))) {
            return new SelectedPath.Direct(vxlan.endpoints(), vxlan.mtu());
        }
        return path.selected();
    }

    /// Whether a node's agent takes part in gossip, possibly through other members. What it
    /// publishes, such as the health of its containers, is then up to date.
    public boolean agentAnswers(NodeId node) {
        Member member = member(node);
        return member == null || member.state() != MemberState.DEAD;
    }

    /// Whether this node's packets reach a node's containers. That needs no agent there, and an
    /// agent that answers does not prove it.
    public boolean carriesTraffic(NodeId node) {
        TunnelHealth health = tunnelHealth(node);
        return usesVxlan(node)
                || (health == TunnelHealth.PRESUMED ? agentAnswers(node) : !health.isFailure());
    }

    /// Whether a node's agent has missed probes, but is not yet declared dead.
    public boolean isSuspect(NodeId node) {
        Member member = member(node);
        return member != null && member.state() == MemberState.SUSPECT;
    }

    /// This node and unknown nodes count as expected.
    public Presence presence(NodeId node) {
        Member member = member(node);
        return member == null
                ? Presence.EXPECTED
                : Presence.of(member, carriesTraffic(node), tunnelHealth(node));
    }

    public TunnelHealth tunnelHealth(NodeId peer) {
        PathSnapshot.Path path = paths.paths().get(peer);
        return path == null ? TunnelHealth.PRESUMED : path.health();
    }

    /// Whether container traffic to a peer is unencrypted.
    public boolean usesVxlan(NodeId peer) {
        return path(peer) instanceof SelectedPath.Vxlan;
    }

    /// The MTU of the tunnel and of containers: the largest of all paths. 0 until the tunnel runs.
    public int mtu() {
        return mtu;
    }

    /// The MTU of packets to a peer. WireGuard pads packets up to the tunnel's MTU, so a smaller
    /// one is rounded down to a length that needs no padding.
    public int mtu(NodeId peer) {
        SelectedPath path = path(peer);
        return path == null || path.mtu() >= mtu ? mtu : path.mtu() & -PADDING;
    }
}
