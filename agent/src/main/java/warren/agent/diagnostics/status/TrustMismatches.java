// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;

/// Explains why traffic on a trusted LAN does not use VXLAN. Pure.
public final class TrustMismatches {
    private TrustMismatches() {}

    /// The names of the nodes on these subnets that trust none of them.
    public static List<String> without(List<IpPrefix> subnets, MembersView view) {
        return view.alive().stream()
                .map(member -> member.record().content())
                .filter(other -> subnets.stream().noneMatch(other.trusted()::contains))
                .filter(other -> subnets.stream().anyMatch(subnet -> isOn(subnet, other)))
                .map(NodeContent::name)
                .sorted()
                .toList();
    }

    private static boolean isOn(IpPrefix subnet, NodeContent node) {
        return SharedSubnets.addresses(node.endpoints()).stream().anyMatch(subnet::contains);
    }

    /// Reports an address of this host that is in a trusted subnet, but not among its endpoints.
    public static Diagnosis unusedAddress(IpAddress address) {
        return ProblemCode.TRUST_MISMATCH
                .of("this host's address " + address + " is not used for VXLAN")
                .because("the address is in a trusted subnet, but traffic stays encrypted")
                .fix("if you have set endpoints, add the address with `warren endpoint --set`")
                .fix(
                        "move the address if it is on a VPN, or on a bridge that has only virtual ports and no default route");
    }

    /// Reports a trusted subnet that contains this node's own address in the overlay network.
    public static Diagnosis overlayTrusted(IpAddress address) {
        return ProblemCode.TRUST_MISMATCH
                .of("this node trusts the overlay network instead of a LAN")
                .because("a trusted subnet contains this node's overlay address " + address)
                .fix(
                        "replace that subnet with the LAN between the hosts, in agent.conf or with `warren trust`");
    }

    /// Reports the peers on trusted subnets that VXLAN does not reach; null if there are none, or
    /// if this host's firewall is the cause.
    public static @Nullable Diagnosis vxlanBlocked(NetworkMap map, PacketFilter filter) {
        String names =
                map.peers().stream()
                        .filter(peer -> peer.state() == MemberState.ALIVE)
                        .filter(peer -> isBlocked(map.paths().paths().get(peer.id())))
                        .map(peer -> peer.record().name())
                        .sorted()
                        .collect(Collectors.joining(", "));
        return names.isEmpty() || ProblemCode.VXLAN_BLOCKED.isIn(filter.drops())
                ? null
                : blocked(names);
    }

    private static boolean isBlocked(PathSnapshot.@Nullable Path path) {
        return path != null && path.vxlanBlocked();
    }

    /// One finding for each overlap between a subnet trusted here and a subnet that peers trust.
    /// Peers that also share a subnet with this node are skipped.
    public static List<Diagnosis> findings(MembersView view) {
        List<IpPrefix> own = view.own().content().trusted();
        Map<String, List<String>> nodes = new TreeMap<>();
        for (Member member : view.alive()) {
            NodeContent other = member.record().content();
            if (other.trusted().stream().anyMatch(own::contains)) {
                continue;
            }
            for (IpPrefix ours : own) {
                for (IpPrefix theirs : other.trusted()) {
                    if (ours.overlaps(theirs)) {
                        String both =
                                "this node trusts " + ours + ", and " + theirs + " is trusted";
                        nodes.computeIfAbsent(both, _ -> new ArrayList<>()).add(other.name());
                    }
                }
            }
        }
        return nodes.entrySet().stream().map(it -> mismatch(it.getKey(), it.getValue())).toList();
    }

    static Diagnosis mismatch(String subnets, List<String> nodes) {
        return ProblemCode.TRUST_MISMATCH
                .of("traffic with " + String.join(", ", nodes) + " stays encrypted")
                .because(subnets + " there")
                .fix("trust the same subnet on all nodes of the LAN");
    }

    static Diagnosis blocked(String names) {
        return ProblemCode.VXLAN_BLOCKED
                .of("UDP 4789 to " + names + " is blocked or filtered")
                .because("traffic uses WireGuard although the LAN is trusted")
                .fix("open the port there, and allow VXLAN in any firewall between the nodes")
                .fix("if the port is open, look for heavy packet loss on the LAN");
    }
}
