// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import warren.agent.member.MembersView;
import warren.agent.path.SharedSubnets;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.control.Finding;
import warren.net.IpPrefix;

/// Finds nodes that meant to trust the same LAN as this one, and wrote another subnet. Pure.
public final class TrustMismatches {
    private TrustMismatches() {}

    /// The names of the nodes on these subnets that trust none of them.
    public static List<String> without(List<IpPrefix> subnets, MembersView view) {
        return view.members().stream()
                .filter(member -> member.state() == MemberState.ALIVE)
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

    /// One sentence for each two subnets that share addresses, and with them the nodes of the
    /// second. Nodes that share a subnet all the same are left out.
    public static List<Finding> findings(MembersView view) {
        List<IpPrefix> own = view.own().content().trusted();
        Map<String, List<String>> nodes = new TreeMap<>();
        for (Member member : view.members()) {
            NodeContent other = member.record().content();
            if (member.state() != MemberState.ALIVE
                    || other.trusted().stream().anyMatch(own::contains)) {
                continue;
            }
            for (IpPrefix ours : own) {
                other.trusted().stream()
                        .filter(ours::overlaps)
                        .map(
                                theirs ->
                                        "this node trusts "
                                                + ours
                                                + ", and "
                                                + theirs
                                                + " is trusted")
                        .forEach(
                                both ->
                                        nodes.computeIfAbsent(both, _ -> new ArrayList<>())
                                                .add(other.name()));
            }
        }
        return nodes.entrySet().stream()
                .map(
                        entry ->
                                ProblemCode.TRUST_MISMATCH.of(
                                        entry.getKey()
                                                + " by "
                                                + String.join(", ", entry.getValue())
                                                + ": that traffic stays encrypted",
                                        "trust the same subnet on all nodes of the LAN"))
                .toList();
    }
}
