// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.ClusterNames;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.net.IpAddress;

@ExtendWith(FastCurves.class)
final class DecodedNamesTest {
    private static final int PER_PAGE = 125;
    private static final List<NamedAddress> PAGE =
            Collections.nCopies(PER_PAGE, new NamedAddress("db", IpAddress.parse("10.100.0.2")));

    private final Random random = new Random(Long.getLong("warren.seed", 1));
    private final DecodedNames decoded = new DecodedNames();

    private MemberEntry member(int pages, MemberState state) {
        Identity identity = Identity.generate(random);
        NodeRecord record =
                NodeRecord.sign(
                        AbsentMembers.content("10.200.0", 1, random), identity, Nodes.CLUSTER);
        var entry = new MemberEntry(record, state, 1, 0);
        entry.names =
                IntStream.range(0, pages)
                        .mapToObj(it -> NamePage.sign(it, 1, PAGE, identity, Nodes.CLUSTER))
                        .toList();
        return entry;
    }

    @Test
    void beyondTheLimitDepartedNodesAndThenTheLargestAreLeftOut() {
        List<MemberEntry> members = new ArrayList<>();
        for (int i = 0; i < ClusterNames.LIMIT / PER_PAGE / 20 - 1; i++) {
            members.add(member(20, MemberState.ALIVE));
        }
        MemberEntry departed = member(1, MemberState.LEFT);
        MemberEntry largest = member(21, MemberState.ALIVE);
        members.add(departed);
        assertEquals(Set.of(), decoded.read(members, Set.of()).incomplete());

        members.add(largest);
        members.add(member(20, MemberState.DEAD));
        Collections.shuffle(members, random);
        ClusterNames names = decoded.read(members, Set.of());
        assertEquals(Set.of(departed.id, largest.id), names.incomplete());
        assertEquals(
                ClusterNames.LIMIT, names.byNode().values().stream().mapToInt(List::size).sum());
    }

    @Test
    void onlyAChangedNodeIsDecodedAgain() {
        MemberEntry same = member(2, MemberState.ALIVE);
        MemberEntry changed = member(2, MemberState.ALIVE);
        ClusterNames before = decoded.read(List.of(same, changed), Set.of());
        changed.names = changed.names.subList(0, 1);
        ClusterNames after = decoded.read(List.of(same, changed), Set.of());
        assertSame(before.byNode().get(same.id), after.byNode().get(same.id));
        assertEquals(PAGE, after.byNode().get(changed.id));
    }

    @Test
    void aNodeWhosePageFindsNoRoomIsReportedUntilAnotherNodeEmptiesAPage() {
        MemoryCluster cluster = new MemoryCluster(1);
        Gossip gossip = cluster.boot().gossip();
        List<Identity> nodes =
                Stream.generate(() -> Identity.generate(random))
                        .limit(GossipLayout.MAX_PAGES / NamePage.MAX_PAGES + 1)
                        .toList();
        for (Identity node : nodes) {
            NodeRecord record =
                    NodeRecord.sign(
                            AbsentMembers.content("10.200.0", 1, random), node, Nodes.CLUSTER);
            gossip.learn(List.of(new KnownNode(record, MemberState.ALIVE, 1)), cluster.now());
            gossip.restoreNames(
                    IntStream.range(0, NamePage.MAX_PAGES)
                            .mapToObj(it -> page(it, 1, node))
                            .toList());
        }
        NodeId last = nodes.getLast().key().id();
        assertEquals(Set.of(last), gossip.names().incomplete());

        gossip.restoreNames(List.of(page(0, 0, nodes.getFirst()), page(0, 1, nodes.getLast())));
        assertEquals(PAGE.subList(0, 1), gossip.names().byNode().get(last));
        gossip.restoreNames(List.of(page(1, 0, nodes.getFirst())));
        assertEquals(Set.of(), gossip.names().incomplete());
    }

    private static NamePage page(int number, int names, Identity node) {
        return NamePage.sign(number, 1, PAGE.subList(0, names), node, Nodes.CLUSTER);
    }
}
