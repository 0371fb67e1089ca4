// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.FastCurves;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;

@ExtendWith(FastCurves.class)
final class UnreadableTest {
    private static final long SECOND = MemoryCluster.SECOND;

    private final MemoryCluster cluster = new MemoryCluster(1);
    private final MemoryNode sender;
    private final MemoryNode receiver;

    UnreadableTest() {
        cluster.form(4);
        cluster.run(5 * SECOND);
        sender = cluster.nodes().get(0);
        receiver = cluster.nodes().get(1);
    }

    @Test
    void unknownVersionsTypesAndBodiesAreReportedUntilTheyStop() {
        for (byte[] datagram : List.of(nextVersion(), seal(200), seal(GossipLayout.SYNC_BUCKETS))) {
            receiver.receive(sender, datagram);
            cluster.run(30 * SECOND);
            assertEquals(
                    List.of(new Unreadable(sender.id(), Unreadable.Kind.DATAGRAM, sender.id())),
                    reported(receiver));
            cluster.run(31 * SECOND);
            assertEquals(List.of(), reported(receiver));
        }
    }

    @Test
    void aForwardedRecordIsReportedWithItsAuthor() {
        NodeRecord record = Nodes.record(Nodes.identity(9), "newer", 1);
        byte[] update = GossipUpdate.node(record, MemberState.ALIVE, 1);
        update[update.length - record.length()]++;
        receiver.receive(sender, seal(GossipLayout.GOSSIP, update));
        assertEquals(
                List.of(new Unreadable(sender.id(), Unreadable.Kind.RECORD, record.id())),
                reported(receiver));
    }

    @Test
    void nonMembersAndBadMacsAreNotReported() {
        receiver.receive(cluster.boot(), nextVersion());
        byte[] damaged = seal(200);
        damaged[damaged.length - 1]++;
        receiver.receive(sender, damaged);
        assertEquals(List.of(), reported(receiver));
    }

    @Test
    void rotationsAndEvictionsAreNotReported() {
        sender.rotate();
        receiver.rotate();
        sender.name(List.of("web"));
        cluster.run(10 * SECOND);
        sender.evict(cluster.nodes().getLast());
        cluster.run(20 * SECOND);
        cluster.nodes().forEach(node -> assertEquals(List.of(), reported(node)));
    }

    private List<Unreadable> reported(MemoryNode node) {
        return node.gossip().unreadable(cluster.now());
    }

    private byte[] nextVersion() {
        byte[] datagram = seal(GossipLayout.PING);
        datagram[0]++;
        return datagram;
    }

    private byte[] seal(int type, byte... body) {
        return cluster.seal(sender.identity())
                .seal(entry(receiver), entry(sender), type, 1, new WireWriter().put(body));
    }

    private static MemberEntry entry(MemoryNode node) {
        return new MemberEntry(node.gossip().own(), MemberState.ALIVE, 1, 0);
    }
}
