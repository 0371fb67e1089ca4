// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftFeature;
import warren.agent.firewall.NftRuleset;
import warren.agent.firewall.PacketFilter;
import warren.agent.kernel.Change;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.Snapshot;
import warren.agent.kernel.VxlanDevice;
import warren.agent.kernel.VxlanPeer;
import warren.agent.member.Ownership;
import warren.agent.path.Paths;
import warren.agent.path.SharedSubnets;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.route.Link;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The part of reconciling that finds the peers on trusted subnets, and keeps the device by which
/// VXLAN reaches them. Confined to the reconcile loop.
final class VxlanStep {
    /// A failure changes links, which causes the next pass at once.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final String NEEDS_KERNEL =
            "use a kernel that supports it, or stop trusting the subnets";

    private final Kernel kernel;
    private final PacketFilter filter;
    private final Paths paths;
    private final TrustedSubnets subnets;
    private final ClusterId cluster;
    private final NodeId self;

    private List<IpPrefix> trusted = List.of();
    private List<NftRuleset.VxlanSender> near = List.of();
    private boolean adopted;

    /// Whether the device is there.
    private boolean ready;

    /// When to try again to create the device, and why it failed; null if it did not.
    private long retryNanos;

    private @Nullable Finding failure;

    VxlanStep(
            Kernel kernel,
            PacketFilter filter,
            Paths paths,
            TrustedSubnets subnets,
            ClusterId cluster,
            NodeId self) {
        this.kernel = kernel;
        this.filter = filter;
        this.paths = paths;
        this.subnets = subnets;
        this.cluster = cluster;
        this.self = self;
    }

    /// Finds out who may use VXLAN. Sends nothing more to a node that may not, whatever fails
    /// later in the pass.
    ///
    /// @param announced where this node tells others to reach it
    void update(Ownership facts, Snapshot snapshot, List<HostPort> announced, long nowNanos)
            throws IOException {
        ready = snapshot.link(VxlanDevice.NAME) != null;
        trust(SharedSubnets.own(subnets.all(), new HostNetwork(snapshot), announced), nowNanos);
        if (!adopted) {
            adopt(facts, snapshot);
            adopted = true;
        }
        near = new ArrayList<>();
        for (NodeRecord record : facts.others()) {
            IpAddress address = paths.near(record);
            if (address != null) {
                near.add(new NftRuleset.VxlanSender(address, facts.blocks(record)));
            }
        }
        Set<IpAddress> allowed =
                near.stream().map(NftRuleset.VxlanSender::address).collect(Collectors.toSet());
        for (VxlanPeer peer : snapshot.peers()) {
            if (!allowed.contains(peer.remote())) {
                kernel.apply(new Change.DeletePeer(peer));
            }
        }
    }

    private void trust(List<IpPrefix> now, long nowNanos) {
        trusted = now;
        paths.trust(now, nowNanos);
    }

    /// Goes on sending where the agent before this one did.
    private void adopt(Ownership facts, Snapshot snapshot) {
        for (NodeRecord record : facts.others()) {
            IpAddress gateway = VxlanPeer.gateway(NodeAddress.of(cluster, record.id()));
            snapshot.peers().stream()
                    .filter(peer -> peer.gateway().equals(gateway))
                    .forEach(peer -> paths.sentTo(record.id(), peer.remote()));
        }
    }

    /// The trusted subnets that this node is on, as it announces them.
    List<IpPrefix> trusted() {
        return trusted;
    }

    /// The nodes that may send by VXLAN. None while the device is not there: until then any local
    /// program may listen at its port, and read what they send.
    List<NftRuleset.VxlanSender> near() {
        return ready ? near : List.of();
    }

    /// Creates the device if a peer needs it. If the host cannot have one, this node trusts no
    /// subnet, so that others do not send to it by VXLAN.
    ///
    /// @return whether [#near] has changed
    boolean prepare(Snapshot snapshot, long nowNanos, List<Finding> found) {
        if (near.isEmpty()) {
            return false;
        }
        if (failure == null || retryNanos - nowNanos <= 0) {
            failure = create(snapshot);
            retryNanos = nowNanos + RETRY_NANOS;
        }
        if (failure != null) {
            found.add(failure);
            trust(List.of(), nowNanos);
            near = List.of();
        }
        boolean before = ready;
        ready = failure == null;
        return ready != before;
    }

    /// See [VxlanDevice#upgrade].
    void upgrade(Snapshot snapshot) throws IOException {
        if (!near().isEmpty()) {
            VxlanDevice.upgrade(
                    kernel, snapshot, NodeAddress.nodes(cluster), NodeAddress.of(cluster, self));
        }
    }

    /// Returns why it failed, or null.
    private @Nullable Finding create(Snapshot snapshot) {
        if (filter.missing().contains(NftFeature.FIB)) {
            return unused(NftFeature.FIB.absence(), NEEDS_KERNEL);
        }
        try {
            VxlanDevice.ensure(
                    kernel, snapshot, NodeAddress.nodes(cluster), NodeAddress.of(cluster, self));
            return null;
        } catch (NetlinkException e) {
            return e.errno() == Errno.EADDRINUSE
                    ? unused("another program uses UDP port " + VxlanDevice.PORT, "stop it")
                    : unused(
                            "cannot create a VXLAN interface: " + Errno.describe(e.errno()),
                            NEEDS_KERNEL);
        } catch (IOException e) {
            return unused("cannot create a VXLAN interface: " + e.getMessage(), NEEDS_KERNEL);
        }
    }

    private static Finding unused(String cause, String remedy) {
        return ProblemCode.VXLAN_FAILED.of("trusted subnets are not used: " + cause, remedy);
    }

    /// The device, or null if no peer needs it.
    @Nullable Link device(Snapshot snapshot) {
        return near.isEmpty() ? null : snapshot.link(VxlanDevice.NAME);
    }
}
