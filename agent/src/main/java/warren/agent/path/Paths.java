// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.HostNetwork;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Answers how each peer is reached. Confined to the reconcile loop, [#observed] apart.
public final class Paths {
    /// How long peers may take to hear that this node trusts a subnet. Until then they drop what it
    /// sends by VXLAN.
    private static final long SPREAD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final List<IpPrefix> overlay;
    private final EndpointNames names;
    private final EndpointTrials trials;
    private final PathSource source;

    /// Where peers were found to be before this agent started. Only addresses that the kernel still
    /// sends to by VXLAN.
    private final Map<NodeId, IpAddress> before = new HashMap<>();

    /// Where a node was last seen coming from, by the join exchange.
    private final Map<NodeId, IpAddress> observed = new ConcurrentHashMap<>();

    /// The trusted subnets that this node is on, and when its peers know of them.
    private List<IpPrefix> trusted = List.of();

    private long knownNanos;
    private long checkedNanos;

    /// @param overlay every prefix that is reached through the tunnel
    /// @param onChange called on any thread when a way may have become another one
    public Paths(List<IpPrefix> overlay, PathSource source, Runnable onChange) {
        this.overlay = List.copyOf(overlay);
        this.source = source;
        this.names = new EndpointNames(onChange);
        this.trials = new EndpointTrials(address -> isInside(address, this.overlay));
        trials.prefer(source::takeChoice);
    }

    /// Where this node tells others to reach it.
    ///
    /// @param configured by its operator; where that is nothing, its own addresses are taken
    /// @param port of the tunnel
    public static List<HostPort> announced(
            List<HostPort> configured, HostNetwork underlay, List<IpPrefix> overlay, int port) {
        List<HostPort> usable = outside(configured, overlay);
        if (!usable.isEmpty()) {
            return usable;
        }
        List<HostPort> own =
                underlay.ownAddresses().stream()
                        .map(address -> HostPort.of(address, port))
                        .toList();
        return outside(own, overlay).stream().limit(NodeContent.MAX_ENDPOINTS).toList();
    }

    /// Adds where this node's NAT lets others in, if there is one and its operator said nothing.
    public List<HostPort> withOutside(List<HostPort> configured, List<HostPort> announced) {
        LocalNat nat = source.snapshot().nat();
        if (nat == null
                || !nat.advertised()
                || !configured.isEmpty()
                || isInside(nat.outside().address(), overlay)) {
            return announced;
        }
        HostPort seen = HostPort.of(nat.outside().address(), nat.outside().port());
        List<HostPort> all = new ArrayList<>(announced);
        all.remove(seen);
        all.subList(Math.min(all.size(), NodeContent.MAX_ENDPOINTS - 1), all.size()).clear();
        all.add(seen);
        return List.copyOf(all);
    }

    /// Without what others would look for inside the tunnel.
    private static List<HostPort> outside(List<HostPort> all, List<IpPrefix> overlay) {
        return all.stream()
                .filter(each -> !each.isLiteral() || !isInside(each.address(), overlay))
                .toList();
    }

    static boolean isInside(IpAddress address, List<IpPrefix> overlay) {
        return overlay.stream().anyMatch(net -> net.contains(address));
    }

    /// Called on any thread.
    public void observed(NodeId node, IpAddress address) {
        observed.put(node, address);
    }

    /// Sets the trusted subnets that this node is on. Called in each pass, before [#to].
    public void trust(List<IpPrefix> subnets, long nowNanos) {
        if (!trusted.containsAll(subnets)) {
            knownNanos = nowNanos + SPREAD_NANOS;
        }
        trusted = List.copyOf(subnets);
        checkedNanos = nowNanos;
    }

    /// Whether a peer may have become reachable by VXLAN since the last pass.
    public boolean hasChanged() {
        return !trusted.isEmpty() && (checkedNanos - knownNanos < 0 || trials.hasMoved());
    }

    /// Remembers where the kernel sends to a peer by VXLAN since before this agent started.
    public void sentTo(NodeId peer, IpAddress address) {
        before.put(peer, address);
    }

    /// The address from which a peer may send by VXLAN; null if it may not. This node accepts it
    /// before it sends by VXLAN itself. WireGuard must have found the peer there: on another
    /// subnet with the same numbers, somebody else may have that address.
    public @Nullable IpAddress near(NodeRecord peer) {
        IpAddress proved = trials.provedAt(peer.id());
        IpAddress known = proved == null ? before.get(peer.id()) : proved;
        return known != null && SharedSubnets.addresses(trusted, peer.content()).contains(known)
                ? known
                : null;
    }

    /// The address to which to send by VXLAN; null for the tunnel. A dead peer's agent may not have
    /// heard that this node trusts the subnet, and a firewall may drop it.
    private @Nullable IpAddress remote(Member peer, long nowNanos) {
        boolean knows = nowNanos - knownNanos >= 0 && peer.state() != MemberState.DEAD;
        boolean takes = source.isVxlanReachable(peer.id());
        return knows && takes ? near(peer.record()) : null;
    }

    /// Where a member may be reached.
    public PeerEndpoints reach(Member peer, HostNetwork underlay, long nowNanos) {
        NodeContent content = peer.record().content();
        return new PeerEndpoints(
                peer.id(),
                peer.state() == MemberState.ALIVE,
                new Candidates(names, underlay, overlay)
                        .of(content.endpoints(), observed.get(peer.id()), nowNanos),
                SharedSubnets.addresses(trusted, content),
                content.relays());
    }

    /// @param reach of the same member
    public SelectedPath to(
            Member member, PeerEndpoints reach, HostNetwork underlay, long nowNanos) {
        PathSnapshot.Path found = source.snapshot().paths().get(reach.id());
        if (found != null && found.relay() != null && found.through() != null) {
            return new SelectedPath.Relayed(found.through(), found.relay(), HostNetwork.MIN_MTU);
        }
        // What WireGuard sends in vain to a peer behind a NAT costs it five seconds.
        boolean awaited = found == null ? !reach.relays().isEmpty() : found.awaited();
        List<Endpoint> endpoints = awaited ? List.of() : reach.direct();
        IpAddress remote = remote(member, nowNanos);
        IpAddress target =
                remote != null || endpoints.isEmpty() ? remote : endpoints.getFirst().address();
        int route = target == null ? underlay.mtuOfLinks() : underlay.mtuTo(target);
        int path = source.mtu(reach.id());
        // The host's own links may have changed since it was measured.
        int mtu = HostNetwork.tunnelMtu(path == 0 ? route : Math.min(path, route));
        return remote == null
                ? new SelectedPath.Direct(endpoints, mtu)
                : new SelectedPath.Vxlan(endpoints, mtu, remote);
    }

    /// Whether a NAT of this node forgets the way to a peer unless something is sent.
    public boolean hasNat(NodeId peer) {
        PathSnapshot.Path found = source.snapshot().paths().get(peer);
        return found != null && found.nat();
    }

    /// Which of a way's endpoints is tried now.
    public EndpointTrials trials() {
        return trials;
    }
}
