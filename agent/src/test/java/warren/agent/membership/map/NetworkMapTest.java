// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpPrefix;
import warren.net.PublicKey;
import warren.paths.PathSnapshot;

class NetworkMapTest {
    private static final ClusterId CLUSTER = new ClusterId(0x1122334455L);
    private static final ClusterDescriptor DESCRIPTOR =
            new ClusterDescriptor(CLUSTER, "c", OverlayNetwork.DEFAULT, 1);

    private final Random random = new Random(7);

    @Test
    void allowedIpsCoverNodeAddressAndClaims() {
        NodeRecord own = record();
        NodeRecord other = record(claim("10.100.4.0/26", 1), claim("10.100.0.3/32", 2));
        NetworkMap map = map(own, member(other, MemberState.ALIVE));
        List<String> expected = new ArrayList<>();
        expected.add("10.100.0.3/32");
        expected.add("10.100.4.0/26");
        expected.add(NodeAddress.container(CLUSTER, IpPrefix.parse("10.100.0.3/32")).toString());
        expected.add(NodeAddress.container(CLUSTER, IpPrefix.parse("10.100.4.0/26")).toString());
        expected.add(NodeAddress.of(CLUSTER, other.id()) + "/128");
        List<String> actual =
                new ArrayList<>(map.allowedIps(other).stream().map(IpPrefix::toString).toList());
        expected.sort(Comparator.naturalOrder());
        actual.sort(Comparator.naturalOrder());
        assertEquals(expected, actual);
    }

    @Test
    void deadNodesStayPeersAndThoseThatLeftDoNot() {
        NodeRecord dead = record(claim("10.100.4.0/26", 1));
        NodeRecord left = record(claim("10.100.5.0/26", 1));
        NetworkMap map =
                map(record(), member(dead, MemberState.DEAD), member(left, MemberState.LEFT));
        assertEquals(List.of(dead), map.peers().stream().map(Member::record).toList());
    }

    @Test
    void theEarlierOfTwoClaimsWins() {
        NodeRecord early = record(claim("10.100.4.0/26", 3));
        NodeRecord late = record(claim("10.100.4.0/26", 4), claim("10.100.6.0/26", 1));
        for (MembersView view :
                List.of(
                        view(early, member(late, MemberState.ALIVE)),
                        view(late, member(early, MemberState.ALIVE)))) {
            NetworkMap map = NetworkMap.of(DESCRIPTOR, view, PathSnapshot.NONE, LocalState.NONE);
            assertEquals(List.of(IpPrefix.parse("10.100.4.0/26")), map.blocks(early));
            assertEquals(List.of(IpPrefix.parse("10.100.6.0/26")), map.blocks(late));
        }
    }

    /// The map keeps its index of claims across most changes of members.
    @Test
    void ownersFollowEveryChangeThatAffectsThem() {
        IpPrefix block = IpPrefix.parse("10.100.4.0/26");
        NodeRecord own = record();
        NodeRecord early = record(claim("10.100.4.0/26", 1));
        NodeRecord late = record(claim("10.100.4.0/26", 2));
        NodeRecord earliest = record(claim("10.100.4.0/26", 1));
        Member rival = member(late, MemberState.ALIVE);
        NetworkMap map = map(own, member(early, MemberState.ALIVE), rival);
        for (MembersView view :
                List.of(
                        view(own, member(early, MemberState.DEAD), rival),
                        view(own, member(early, MemberState.FORGOTTEN), rival),
                        view(own, member(early, MemberState.ALIVE), rival),
                        view(own, member(earliest, MemberState.ALIVE), rival),
                        view(own, rival),
                        view(early, rival))) {
            map = map.with(view, PathSnapshot.NONE, LocalState.NONE);
            NetworkMap fresh = NetworkMap.of(DESCRIPTOR, view, PathSnapshot.NONE, LocalState.NONE);
            assertEquals(fresh.owner(block.address()), map.owner(block.address()));
            assertEquals(fresh.overlayPrefixes(late), map.overlayPrefixes(late));
            assertEquals(fresh.peers(), map.peers());
        }
    }

    @Test
    void theSmallerNodeIdWinsATie() {
        NodeRecord one = record(claim("10.100.4.0/26", 3));
        NodeRecord other = record(claim("10.100.4.0/26", 3));
        boolean oneIsSmaller = one.id().compareTo(other.id()) < 0;
        NetworkMap map = map(one, member(other, MemberState.ALIVE));
        assertEquals(oneIsSmaller ? 1 : 0, map.blocks(one).size());
        assertEquals(oneIsSmaller ? 0 : 1, map.blocks(other).size());
    }

    @Test
    void claimsOutsideTheOverlayNetworkDoNotCount() {
        NodeRecord greedy =
                record(
                        claim("0.0.0.0/0", 1),
                        claim("10.0.0.0/8", 1),
                        claim("192.0.2.1/32", 1),
                        claim("10.100.4.0/26", 1));
        NetworkMap map = map(record(), member(greedy, MemberState.ALIVE));
        assertEquals(List.of(IpPrefix.parse("10.100.4.0/26")), map.blocks(greedy));
        assertEquals(3, map.allowedIps(greedy).size());
    }

    @Test
    void aBlockThatOverlapsAnEarlierOneDoesNotCount() {
        NodeRecord early = record(claim("10.100.4.0/26", 3));
        NodeRecord within = record(claim("10.100.4.0/27", 4), claim("10.100.4.9/32", 4));
        NodeRecord around = record(claim("10.100.4.0/24", 1), claim("10.100.5.0/25", 1));
        NetworkMap map =
                map(early, member(within, MemberState.ALIVE), member(around, MemberState.ALIVE));
        assertEquals(List.of(IpPrefix.parse("10.100.4.0/26")), map.blocks(early));
        assertEquals(List.of(IpPrefix.parse("10.100.4.9/32")), map.blocks(within));
        assertEquals(List.of(), map.blocks(around));
    }

    @Test
    void tentativeClaimsAreNotRouted() {
        NodeRecord owner = record(claim("10.100.4.0/26", 3));
        NodeRecord asking = record(new Claim(IpPrefix.parse("10.100.4.9/32"), 1, true));
        NetworkMap map = map(owner, member(asking, MemberState.ALIVE));
        assertEquals(List.of(), map.blocks(asking));
        assertEquals(List.of(IpPrefix.parse("10.100.4.0/26")), map.blocks(owner));
    }

    private static NetworkMap map(NodeRecord own, Member... members) {
        return NetworkMap.of(DESCRIPTOR, view(own, members), PathSnapshot.NONE, LocalState.NONE);
    }

    private static MembersView view(NodeRecord own, Member... members) {
        return new MembersView(own, List.of(members));
    }

    private static Member member(NodeRecord record, MemberState state) {
        return new Member(record, NodeAddress.of(CLUSTER, record.id()), state, 0);
    }

    private static Claim claim(String prefix, long lamport) {
        return new Claim(IpPrefix.parse(prefix), lamport);
    }

    private NodeRecord record(Claim... claims) {
        Identity identity = Identity.generate(random);
        byte[] key = new byte[32];
        random.nextBytes(key);
        NodeContent content =
                new NodeContent(
                        1,
                        1,
                        "n",
                        new PublicKey(key),
                        List.of(),
                        51821,
                        Arrays.asList(claims),
                        List.of(1));
        return NodeRecord.sign(content, identity, CLUSTER);
    }
}
