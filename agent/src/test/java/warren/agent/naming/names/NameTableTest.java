// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.ContainerNames;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;

@ExtendWith(FastCurves.class)
class NameTableTest {
    private static final Scope.Network ANY_NETWORK =
            new Scope.Network(_ -> true, ContainerNames.of(""), false, null);
    private static final List<String> NAMES =
            List.of("web", "db", "db.main", "n2", NameEncoding.STARTING, NameEncoding.UNHEALTHY);

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void anUpdatedTableAnswersLikeANewOne() {
        List<NodeRecord> nodes = IntStream.range(1, 5).mapToObj(NameTableTest::node).toList();
        NameTable updated = new NameTable(TestMaps.of(nodes.getFirst()));
        Map<NodeId, List<NamedAddress>> published = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            int changed = random.nextInt(nodes.size());
            published.put(nodes.get(changed).id(), names(changed + 1));
            NetworkMap map =
                    TestMaps.of(
                            nodes.getFirst(),
                            nodes.stream().skip(1).map(this::member).toArray(Member[]::new));
            List<NamedAddress> own = published.getOrDefault(nodes.getFirst().id(), List.of());
            NameTable fresh = new NameTable(map);
            fresh.update(map, own, Map.copyOf(published));
            updated.update(map, own, Map.copyOf(published));
            assertEquals(answers(fresh), answers(updated), "seed " + seed + ", step " + step);
        }
    }

    @Test
    void onlyTheOwnerOfAnAddressCanSayThatItHasARule() {
        NetworkMap map = TestMaps.of(node(1), TestMaps.alive(node(2)), TestMaps.alive(node(3)));
        IpAddress address = IpAddress.parse("10.100.2.1");
        List<NamedAddress> marker = List.of(new NamedAddress(NameEncoding.PROTECTED, address));
        NameTable table = new NameTable(map);

        table.update(map, List.of(), Map.of(node(3).id(), marker));
        assertFalse(table.hasRule(address));
        table.update(map, List.of(), Map.of(node(2).id(), marker));
        assertTrue(table.hasRule(address));
    }

    @ParameterizedTest
    @CsvSource({
        "DEAD, WITHOUT_AGENT, false, 2",
        "DEAD, WITHOUT_AGENT, true, 1",
        "DEAD, PRESUMED, false, 1",
        "DEAD, SILENT, false, 1",
        "ALIVE, PRESUMED, false, 2",
        "ALIVE, SMALL_ONLY, false, 1"
    })
    void ranksAReplicaByItsTunnelAndThenByItsAgent(
            MemberState state, TunnelHealth health, boolean localHealthy, int expected) {
        NodeRecord peer = node(2);
        Member member = TestMaps.member(peer, state);
        var path =
                new PathSnapshot.Path(
                        new SelectedPath.Direct(List.of(), 1420),
                        null,
                        null,
                        false,
                        false,
                        Set.of(),
                        NewSession.IF_NEEDED,
                        health,
                        null);
        NetworkMap map =
                NetworkMap.of(
                        TestNodes.DESCRIPTOR,
                        new MembersView(node(1), List.of(member)),
                        new PathSnapshot(Map.of(peer.id(), path), List.of(), null, Set.of()),
                        LocalState.NONE);
        IpAddress local = IpAddress.parse("10.100.1.1");
        NameTable table = new NameTable(map);
        table.update(
                map,
                List.of(
                        new NamedAddress("web", local),
                        new NamedAddress(localHealthy ? "db" : NameEncoding.UNHEALTHY, local)),
                Map.of(peer.id(), List.of(new NamedAddress("web", IpAddress.parse("10.100.2.1")))));
        assertEquals(
                List.of(IpAddress.parse("10.100." + expected + ".1")),
                Selection.BEST.select(table.replicas("web", Scope.DEFAULT_NETWORK, false), null));
    }

    private static List<Object> answers(NameTable table) {
        return List.of(
                NAMES.stream()
                        .map(name -> Set.copyOf(table.replicas(name, ANY_NETWORK, true)))
                        .toList(),
                table.hasNamesUnder("main", _ -> true, _ -> true),
                table.starting(_ -> true),
                String.valueOf(table.nameOf(IpAddress.parse("10.100.2.1"))));
    }

    private List<NamedAddress> names(int node) {
        return NAMES.stream()
                .filter(_ -> random.nextInt(3) == 0)
                .map(
                        name ->
                                new NamedAddress(
                                        name,
                                        IpAddress.parse(
                                                "10.100." + node + "." + random.nextInt(3))))
                .toList();
    }

    private Member member(NodeRecord record) {
        MemberState state = MemberState.values()[random.nextInt(MemberState.values().length)];
        return TestMaps.member(record, state);
    }

    private static NodeRecord node(int number) {
        SavedNode node = TestNodes.node("n" + number, number);
        List<Claim> claims = List.of(new Claim(IpPrefix.parse("10.100." + number + ".0/26"), 1));
        return NodeRecord.sign(
                node.own().content().withClaims(claims), node.identity(), TestNodes.CLUSTER);
    }
}
