// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.machine.kernel.VxlanPeer;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.route.Link;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Finds the peers on trusted subnets, and maintains the VXLAN link that reaches them. Confined
/// to the reconcile loop.
public final class VxlanStep {
    /// A failure changes links, which causes the next pass at once.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Kernel kernel;
    private final PacketFilter filter;
    private final LiveMap map;
    private final IpPrefix nodes;
    private final IpAddress self;

    private List<NftRuleset.VxlanSender> near = List.of();
    private @Nullable Map<NodeId, IpAddress> inherited;

    /// Whether the link exists.
    private boolean ready;

    /// When to try again to create the link, and why it failed; null if it did not.
    private long retryNanos;

    private @Nullable Diagnosis failure;

    VxlanStep(Kernel kernel, PacketFilter filter, LiveMap map) {
        this.kernel = kernel;
        this.filter = filter;
        this.map = map;
        ClusterId cluster = map.get().cluster().id();
        this.nodes = NodeAddress.nodes(cluster);
        this.self = NodeAddress.of(cluster, map.get().own().id());
    }

    /// Puts the trusted subnets into the map.
    ///
    /// @param trusted the trusted subnets that this node is on

    void publish(Snapshot snapshot, List<IpPrefix> trusted) {
        ready = snapshot.link(VxlanInterface.NAME) != null;
        Map<NodeId, IpAddress> before = inherited == null ? remotes(snapshot) : inherited;
        inherited = before;
        map.update(local -> local.withVxlan(trusted, before));
    }

    /// Stops sending VXLAN packets to the peers that may no longer get any, and returns whether
    /// there were such peers.
    boolean stopUntrusted(NetworkMap planned, Snapshot snapshot) throws IOException {
        boolean stopped = false;
        near = senders(planned);
        Set<IpAddress> allowed =
                near.stream().map(NftRuleset.VxlanSender::address).collect(Collectors.toSet());
        for (VxlanPeer peer : snapshot.peers()) {
            if (!allowed.contains(peer.remote())) {
                kernel.apply(new Change.DeletePeer(peer));
                stopped = true;
            }
        }
        return stopped;
    }

    boolean isOutdated(NetworkMap now) {
        return !near.equals(senders(now));
    }

    private static List<NftRuleset.VxlanSender> senders(NetworkMap now) {
        List<NftRuleset.VxlanSender> senders = new ArrayList<>();
        for (Member peer : now.peers()) {
            IpAddress address = now.vxlanSender(peer.record());
            if (address != null) {
                IpPrefix subnet = SharedSubnets.around(address, now.local().vxlan().trusted());
                senders.add(new NftRuleset.VxlanSender(address, subnet, now.blocks(peer.record())));
            }
        }
        return senders;
    }

    /// Where the kernel sends VXLAN packets, as an earlier agent left it.
    private Map<NodeId, IpAddress> remotes(Snapshot snapshot) {
        Map<NodeId, IpAddress> remotes = new HashMap<>();
        for (Member member : map.get().peers()) {
            IpAddress gateway = VxlanPeer.gateway(member.address());
            snapshot.peers().stream()
                    .filter(peer -> peer.gateway().equals(gateway))
                    .forEach(peer -> remotes.put(member.id(), peer.remote()));
        }
        return remotes;
    }

    /// The nodes that may send by VXLAN. None until the link exists, because any local program
    /// could bind its port and read their traffic.
    List<NftRuleset.VxlanSender> near() {
        return ready ? near : List.of();
    }

    /// Creates the link if a peer needs it. If the host cannot have one, this node trusts no
    /// subnet, so that others do not send to it by VXLAN.
    ///
    /// @return whether [#near] has changed
    boolean prepare(Snapshot snapshot, long nowNanos, List<Diagnosis> found) {
        if (near.isEmpty()) {
            return false;
        }
        if (failure == null || retryNanos - nowNanos <= 0) {
            failure = create(snapshot);
            retryNanos = nowNanos + RETRY_NANOS;
        }
        if (failure != null) {
            found.add(failure);
            map.update(local -> local.withVxlan(List.of(), local.vxlan().inherited()));
            near = List.of();
        }
        boolean before = ready;
        ready = failure == null;
        return ready != before;
    }

    /// Returns why it failed, or null.
    private @Nullable Diagnosis create(Snapshot snapshot) {
        if (filter.missing().contains(NftFeature.FIB)) {
            return unsupported(NftFeature.FIB.lack());
        }
        try {
            VxlanInterface.ensure(kernel, snapshot, nodes, self);
            return null;
        } catch (NetlinkException e) {
            return e.errno() == Errno.EADDRINUSE
                    ? portTaken(PortHolder.UDP.name(VxlanInterface.PORT))
                    : unsupported("cannot create a VXLAN interface: " + Errno.describe(e.errno()));
        } catch (IOException e) {
            return unsupported("cannot create a VXLAN interface: " + e.getMessage());
        }
    }

    static Diagnosis portTaken(String holder) {
        return unused(holder + " uses UDP port " + VxlanInterface.PORT, "stop that program");
    }

    static Diagnosis unsupported(String reason) {
        return unused(reason, "use a kernel that has the missing feature");
    }

    private static Diagnosis unused(String reason, String remedy) {
        return ProblemCode.VXLAN_FAILED
                .of("this node cannot use VXLAN in its trusted subnets")
                .because("all traffic uses WireGuard instead")
                .because(reason)
                .fix(remedy)
                .fix("stop trusting each subnet on this node", "warren trust SUBNET --remove");
    }

    /// The link, or null if no peer needs it.
    @Nullable Link usedLink(Snapshot snapshot) {
        return near.isEmpty() ? null : snapshot.link(VxlanInterface.NAME);
    }
}
