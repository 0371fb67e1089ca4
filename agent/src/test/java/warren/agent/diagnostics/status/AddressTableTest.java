// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.AddressUse;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.control.AddressOwner;
import warren.control.AddressReport;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;

class AddressTableTest {
    private final NodeRecord self =
            claiming("self", 1, claim("10.100.4.0/26", 1), claim("10.100.0.3/32", 5));
    private final NodeRecord dead =
            claiming("dead", 2, claim("10.100.8.0/27", 2), claim("10.100.4.9/32", 6));
    private final NodeRecord late = claiming("late", 3, claim("10.100.4.0/26", 9));
    private final NodeRecord left = claiming("left", 4, claim("10.100.9.0/26", 1));
    private final NodeRecord asking =
            claiming("asking", 5, new Claim(IpPrefix.parse("10.100.4.7/32"), 11, true));

    private final AddressReport report =
            new AddressTable(
                            NetworkMap.of(
                                    TestNodes.DESCRIPTOR,
                                    new MembersView(
                                            self,
                                            List.of(
                                                    member(dead, MemberState.DEAD),
                                                    member(late, MemberState.ALIVE),
                                                    member(left, MemberState.LEFT),
                                                    member(asking, MemberState.SUSPECT))),
                                    PathSnapshot.NONE,
                                    LocalState.NONE.withAddresses(
                                            new AddressUse(
                                                    new TreeMap<>(
                                                            Map.of(
                                                                    "a",
                                                                            IpAddress.parse(
                                                                                    "10.100.4.5"),
                                                                    "b",
                                                                            IpAddress.parse(
                                                                                    "10.100.0.3"))),
                                                    IpAddress.parse("10.100.4.6"),
                                                    List.of(
                                                            new AddressPlan.Conflict(
                                                                    IpAddress.parse("10.100.4.9"),
                                                                    "c",
                                                                    dead.id()))))))
                    .report(true);

    @Test
    void countsOverlapsOnceAndIgnoresNodesThatLeft() {
        assertEquals(49152, report.size());
        assertEquals(64 + 1 + 32, report.claimed());
        assertEquals(
                List.of("self", "dead", "late", "asking"),
                report.owners().stream().map(AddressOwner::name).toList());
    }

    @Test
    void reportsHowManyOwnAddressesAreInUse() {
        AddressOwner own = report.owners().getFirst();
        assertEquals("self", own.state());
        assertEquals("10.100.0.3/32", own.prefixes().getFirst().ipv4());
        assertEquals(1L, own.prefixes().getFirst().inUse());
        assertEquals(2L, own.prefixes().get(1).inUse());
        assertEquals(
                NodeAddress.container(TestNodes.CLUSTER, IpPrefix.parse("10.100.4.0/26"))
                        .toString(),
                own.prefixes().get(1).ipv6());
    }

    @Test
    void reportsLostClaimsAndRequests() {
        AddressOwner later = report.owners().get(2);
        assertEquals(List.of(), later.prefixes());
        assertEquals(List.of("10.100.4.0/26"), later.lost());
        AddressOwner question = report.owners().get(3);
        assertEquals("suspect", question.state());
        assertEquals(List.of("10.100.4.7/32"), question.asked());
        assertEquals(List.of(), question.lost());
    }

    @Test
    void aConflictNamesTheNodeThatKeepsTheAddress() {
        assertEquals("dead", report.conflicts().getFirst().winner());
        assertEquals("10.100.4.9", report.conflicts().getFirst().address());
    }

    @Test
    void listsTheIdsOfNodesThatAreEasilyConfused() {
        NodeRecord twin = claiming("SELF", 6);
        MembersView view =
                new MembersView(
                        self,
                        List.of(
                                member(twin, MemberState.ALIVE),
                                member(claiming("dead", 7), MemberState.LEFT),
                                member(dead, MemberState.DEAD)));
        assertEquals(
                List.of(
                        "2 nodes are called self (their IDs are %s, %s); if a host has joined again, remove its former identity with `warren forget ID`; refer to these nodes by ID; let one node leave, and join it with another `--name`"
                                .formatted(self.id(), twin.id())),
                DuplicateNodes.sameName(view).stream().map(Diagnosis::line).toList());
        assertEquals(
                2,
                DuplicateNodes.sameIdentity(
                                Map.of(self.id(), Duration.ZERO, dead.id(), Duration.ZERO), view)
                        .size());
    }

    private static NodeRecord claiming(String name, int seed, Claim... claims) {
        SavedNode node = TestNodes.node(name, seed);
        return NodeRecord.sign(
                node.own().content().withClaims(List.of(claims)),
                node.identity(),
                TestNodes.CLUSTER);
    }

    private static Member member(NodeRecord record, MemberState state) {
        return TestMaps.member(record, state);
    }

    private static Claim claim(String prefix, long lamport) {
        return new Claim(IpPrefix.parse(prefix), lamport);
    }
}
