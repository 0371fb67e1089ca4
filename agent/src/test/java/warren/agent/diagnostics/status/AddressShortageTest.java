// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;

final class AddressShortageTest {
    private final AddressShortage shortage = new AddressShortage();
    private final Member busy = member(1, MemberState.ALIVE, "10.100.200.0/28", 14);

    @Test
    void warnsAboveNinetyPercent() {
        assertEquals(List.of(), lines(busy, member(2, MemberState.ALIVE, "10.100.200.224", 6)));
        assertEquals(
                List.of(
                        "the isolated network 10.100.200.0/24 is 90% full (nodes have claimed 231 of its 256 addresses);"
                                + " list the owners, and move containers to another network: `warren addresses`; create a new cluster with a larger `--network`"),
                lines(busy, member(2, MemberState.ALIVE, "10.100.200.224", 7)));
    }

    @Test
    void singleAddressesInBlocksAndInOtherNetworksDoNotCount() {
        assertEquals(
                List.of(),
                lines(
                        busy,
                        member(2, MemberState.ALIVE, "10.100.200.1", 30),
                        member(3, MemberState.ALIVE, "10.100.201.1", 30)));
    }

    @Test
    void suggestsForgettingDeadNodesAndThenClears() {
        assertEquals(
                List.of(
                        "the isolated network 10.100.200.0/24 is 93% full (nodes have claimed 240 of its 256 addresses;"
                                + " dead nodes hold 16 of those); release the addresses of nodes that will not return with `warren forget NODE`;"
                                + " list the owners, and move containers to another network: `warren addresses`; create a new cluster with a larger `--network`"),
                lines(busy, member(2, MemberState.DEAD, "10.100.200.224/28", 1)));
        assertEquals(
                List.of(), lines(busy, member(2, MemberState.FORGOTTEN, "10.100.200.224/28", 1)));
    }

    @Test
    void coversTheDefaultNetworkAndCountsOnlyOnce() {
        NetworkMap map =
                map(
                        IntStream.range(0, 11)
                                .mapToObj(
                                        i ->
                                                member(
                                                        i + 2,
                                                        MemberState.ALIVE,
                                                        "10.100." + 16 * i + ".0/26",
                                                        64))
                                .toArray(Member[]::new));
        List<Diagnosis> findings = shortage.problems(map);
        assertEquals(List.of("addresses-low"), findings.stream().map(Diagnosis::code).toList());
        assertEquals(
                "the default network 10.100.0.0/16 is 91% full (nodes have claimed 45056 of its"
                        + " 49152 addresses)",
                findings.getFirst().cause());
        assertSame(findings, shortage.problems(map));
    }

    private List<String> lines(Member... peers) {
        return shortage.problems(map(peers)).stream().map(Diagnosis::line).toList();
    }

    private static NetworkMap map(Member... peers) {
        MembersView view = new MembersView(TestNodes.node("self", 99).own(), List.of(peers));
        return NetworkMap.of(TestNodes.DESCRIPTOR, view, PathSnapshot.NONE, LocalState.NONE);
    }

    /// A member that claims `count` consecutive prefixes of the same size.
    private static Member member(int seed, MemberState state, String first, int count) {
        IpPrefix start = IpPrefix.parse(first);
        List<Claim> claims =
                IntStream.range(0, count)
                        .mapToObj(
                                i -> IpAddress.v4((int) (start.address().low() + i * start.size())))
                        .map(address -> new Claim(new IpPrefix(address, start.length()), 1))
                        .toList();
        SavedNode node = TestNodes.node("n" + seed, seed);
        NodeRecord record =
                NodeRecord.sign(
                        node.own().content().withClaims(claims),
                        node.identity(),
                        TestNodes.CLUSTER);
        return TestMaps.member(record, state);
    }
}
