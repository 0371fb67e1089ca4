// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.net.IpPrefix;

class TrustMismatchesTest {
    private static NodeRecord node(String name, int seed, String... trusted) {
        SavedNode node = TestNodes.node(name, seed);
        NodeContent content = node.own().content();
        return NodeRecord.sign(
                new NodeContent(
                        content.sequence(),
                        content.instance(),
                        name,
                        content.wireguardKey(),
                        content.endpoints(),
                        content.joinPort(),
                        content.claims(),
                        content.epochs(),
                        Stream.of(trusted).map(IpPrefix::parse).toList(),
                        List.of(),
                        false,
                        null),
                node.identity(),
                TestNodes.CLUSTER);
    }

    private static List<String> sentences(NodeRecord own, NodeRecord... others) {
        return TrustMismatches.findings(view(own, others)).stream().map(Diagnosis::line).toList();
    }

    private static MembersView view(NodeRecord own, NodeRecord... others) {
        List<Member> members = Stream.of(others).map(TestMaps::alive).toList();
        return new MembersView(own, members);
    }

    @Test
    void reportsOverlappingSubnets() {
        assertEquals(
                List.of(
                        "traffic with b, c stays encrypted (this node trusts 10.0.0.0/24, and 10.0.0.0/25 is"
                                + " trusted there); trust the same subnet on all nodes of the LAN"),
                sentences(
                        node("a", 1, "10.0.0.0/24"),
                        node("b", 2, "10.0.0.0/25"),
                        node("c", 3, "10.0.0.0/25", "192.168.0.0/24")));
    }

    @Test
    void listsNodesThatDoNotTrustTheirSubnet() {
        IpPrefix lan = IpPrefix.parse("192.0.2.0/24"); // of all test nodes
        IpPrefix elsewhere = IpPrefix.parse("10.0.0.0/24");
        MembersView view = view(node("a", 1), node("b", 2), node("c", 3, lan.toString()));
        assertEquals(List.of("b"), TrustMismatches.without(List.of(lan, elsewhere), view));
        assertEquals(List.of(), TrustMismatches.without(List.of(elsewhere), view));
    }

    @Test
    void ignoresOtherLansAndSharedSubnets() {
        assertEquals(
                List.of(),
                sentences(
                        node("a", 1, "10.0.0.0/24"),
                        node("b", 2, "10.0.0.0/24", "10.0.0.0/25"),
                        node("c", 3, "10.0.1.0/24"),
                        node("d", 4)));
    }
}
