// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The names of containers, in simulated clusters.
@ExtendWith(FastCurves.class)
final class NamesSimulationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    /// The longest one-way delay of the simulated network.
    private static final long HOP = 21 * SECOND / 1000;

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static MemoryCluster formed(int size, long seed) {
        MemoryCluster cluster = new MemoryCluster(seed);
        cluster.form(size);
        cluster.run(20 * SECOND);
        return cluster;
    }

    private static boolean allKnow(MemoryCluster cluster, MemoryNode of, List<String> names) {
        for (MemoryNode node : cluster.nodes()) {
            if (node != of && node.isRunning() && !knows(node, of, names)) {
                return false;
            }
        }
        return true;
    }

    private static boolean knows(MemoryNode node, MemoryNode of, List<String> names) {
        List<NamedAddress> known = node.gossip().names().byNode().getOrDefault(of.id(), List.of());
        Set<String> all = new HashSet<>(known.stream().map(NamedAddress::name).toList());
        return all.equals(Set.copyOf(names)) && known.size() == names.size();
    }

    private static void await(
            MemoryCluster cluster, double seconds, MemoryNode of, List<String> names) {
        long took =
                cluster.runUntilTrue((long) (seconds * SECOND), () -> allKnow(cluster, of, names));
        assertTrue(took >= 0, () -> "not all know the names of " + of + "\n" + cluster.trace(of));
    }

    @Test
    void twoHundredAndFiftyNamesReachAll() {
        MemoryCluster cluster = formed(20, 1);
        MemoryNode busy = cluster.nodes().get(3);
        List<String> names = new ArrayList<>(names("a-container-with-quite-a-long-name-", 250));
        busy.name(names);
        await(cluster, 3, busy, names);

        // Changing one name resends only its page.
        long before = cluster.sentBytes();
        names.set(0, "new");
        busy.name(names);
        await(cluster, 3, busy, names);
        long bytes = (cluster.sentBytes() - before) / 20;
        assertTrue(bytes < 4_000, () -> bytes + " bytes a node");
        assertTrue(cluster.largestDatagram() <= Gossip.MAX_DATAGRAM);
    }

    @Test
    void antiEntropyRepairsLostPushes() {
        MemoryCluster cluster = formed(10, 2);
        MemoryNode node = cluster.nodes().get(3);
        cluster.says(
                (_, payload) ->
                        payload[1] != GossipLayout.NAME_WANT
                                && payload[1] != GossipLayout.NAME_PUSH);
        node.name(List.of("web"));
        cluster.run(5 * SECOND);
        cluster.says((_, _) -> true);
        await(cluster, 40, node, List.of("web"));
    }

    @Test
    void restartedNodeWithdrawsItsOldNames() {
        MemoryCluster cluster = formed(10, 3);
        MemoryNode node = cluster.nodes().get(3);
        List<String> many = names("this-name-needs-a-lot-of-room-on-its-page-", 60);
        node.name(many);
        await(cluster, 3, node, many);
        node.crash();
        cluster.run(SECOND);
        node.start();
        node.name(List.of("web"));
        await(cluster, 5, node, List.of("web"));
        // The node also learns the names of other nodes.
        MemoryNode other = cluster.nodes().get(5);
        other.name(List.of("db"));
        await(cluster, 3, other, List.of("db"));
        node.crash();
        node.start();
        assertTrue(
                cluster.runUntilTrue(2 * SECOND, () -> knows(node, other, List.of("db"))) >= 0,
                cluster::explain);
    }

    /// An agent hears others before it knows its own containers again.
    @Test
    void aNodeKeepsItsNamesWhileItStarts() {
        MemoryCluster cluster = formed(5, 4);
        MemoryNode node = cluster.nodes().get(3);
        node.name(List.of("web"));
        await(cluster, 3, node, List.of("web"));
        node.crash();
        node.start();
        cluster.run(10 * SECOND);
        assertTrue(allKnow(cluster, node, List.of("web")), cluster::explain);
        node.name(List.of("web", "db"));
        await(cluster, 3, node, List.of("web", "db"));
    }

    @Test
    void pageSignedByAnotherNodeIsRejected() {
        MemoryCluster cluster = formed(3, 5);
        MemoryNode reader = cluster.nodes().get(0);
        MemoryNode liar = cluster.nodes().get(1);
        MemoryNode victim = cluster.nodes().get(2);
        List<NamedAddress> names = List.of(new NamedAddress("web", IpAddress.parse("10.100.0.1")));
        byte[] page = NamePage.sign(0, 1L << 40, names, liar.identity(), Nodes.CLUSTER).toBytes();
        send(cluster, liar, reader, page);
        assertTrue(knows(reader, liar, List.of("web")));
        byte[] id = new WireWriter().put(victim.id()).toBytes();
        System.arraycopy(id, 0, page, 1, id.length);
        send(cluster, liar, reader, page);
        assertFalse(knows(reader, victim, List.of("web")));
    }

    private static void send(MemoryCluster cluster, MemoryNode from, MemoryNode to, byte[] page) {
        WireWriter update =
                new WireWriter().u8(GossipLayout.UPDATE_PAGE).u16(page.length).put(page);
        MemberEntry sender = new MemberEntry(from.gossip().own(), MemberState.ALIVE, 1, 0);
        MemberEntry receiver = new MemberEntry(to.gossip().own(), MemberState.ALIVE, 1, 0);
        byte[] datagram =
                cluster.seal(from.identity())
                        .seal(receiver, sender, GossipLayout.GOSSIP, 0, update);
        to.receive(from, datagram);
    }

    /// Names cost an idle cluster one hash in each comparison, however many there are.
    @Test
    void unchangedNamesAddNoTraffic() {
        MemoryCluster plain = new MemoryCluster(4);
        MemoryCluster named = new MemoryCluster(4);
        for (MemoryCluster cluster : List.of(plain, named)) {
            cluster.verifies(false);
            cluster.populate(100);
            cluster.run(20 * SECOND);
        }
        named.nodes().forEach(node -> node.name(names(node.name() + "-", 20)));
        named.run(60 * SECOND);
        plain.run(60 * SECOND);
        long plainBefore = plain.sentBytes();
        long namedBefore = named.sentBytes();
        plain.run(100 * SECOND);
        named.run(100 * SECOND);
        long more = named.sentBytes() - namedBefore - (plain.sentBytes() - plainBefore);
        assertTrue(Math.abs(more) < 2 * 100 * 100, () -> more / 100 + " bytes a node in 100 s");
    }

    @Test
    void everyChangeOfABurstArrivesInOneHopWithItsClaim() {
        MemoryCluster cluster = formed(8, SEED);
        MemoryNode node = cluster.nodes().get(3);
        for (int i = 1; i <= 30; i++) {
            node.claim(new Claim(IpPrefix.parse("10.100." + i + ".0/26"), i, false));
            node.name(names("web", i));
            cluster.run(HOP);
            assertTrue(allKnow(cluster, node, names("web", i)), cluster::explain);
            assertTrue(cluster.recordsAgree(), cluster::explain);
            cluster.run(SECOND / 10);
        }
    }

    @Test
    void aHundredNodesGetAChangeInFiveHopsAndChurnIsBounded() {
        pushAndChurn(100, 5);
    }

    @Test
    @Tag("long")
    void aThousandNodesGetAChangeInEightHopsAndChurnIsBounded() {
        pushAndChurn(1000, 8);
    }

    private static void pushAndChurn(int size, int hops) {
        MemoryCluster cluster = new MemoryCluster(SEED);
        cluster.verifies(false);
        cluster.populate(size);
        cluster.run(20 * SECOND);
        MemoryNode node = cluster.nodes().get(3);
        node.name(List.of("web"));
        cluster.run(hops * HOP);
        assertTrue(allKnow(cluster, node, List.of("web")), cluster::explain);

        long before = cluster.sentBytes();
        for (int i = 0; i < 500; i++) {
            node.name(List.of("web" + i));
            cluster.run(SECOND / 50);
        }
        long rate = (cluster.sentBytes() - before) / size / 10;
        assertTrue(rate < 2_500, () -> rate + " bytes per node and second");
        await(cluster, 2, node, List.of("web499"));
    }

    @Test
    void overflowKeepsTheFirstNamesAndIsStable() {
        MemoryCluster cluster = formed(2, SEED);
        MemoryNode node = cluster.nodes().getFirst();
        List<NamedAddress> names = new ArrayList<>();
        for (int i = 0; i < 1500; i++) {
            names.add(
                    new NamedAddress(
                            "x".repeat(cluster.random().nextInt(55)) + i, IpAddress.v4(i)));
        }
        for (int round = 0; round < 3; round++) {
            Collections.shuffle(names, cluster.random());
            int left = node.gossip().publishNames(names, cluster.now());
            cluster.run(3 * SECOND);
            assertTrue(left > 0 && left < 750, () -> left + " left");
            assertTrue(
                    allKnow(
                            cluster,
                            node,
                            names.stream().limit(1500L - left).map(NamedAddress::name).toList()));
            List<NamePage> pages = node.gossip().namePages();
            assertEquals(left, node.gossip().publishNames(names, cluster.now()));
            cluster.run(3 * SECOND);
            assertEquals(pages, node.gossip().namePages());
        }
    }

    @Test
    void restartedNodeIsCurrentOnlyAfterCatchingUp() {
        MemoryCluster cluster = formed(5, SEED);
        MemoryNode node = cluster.nodes().get(0);
        MemoryNode other = cluster.nodes().get(1);
        other.name(List.of("db"));
        await(cluster, 1, other, List.of("db"));
        node.crash();
        other.name(List.of("db", "web"));
        cluster.run(30 * SECOND);
        node.start();
        assertTrue(knows(node, other, List.of("db")));
        assertFalse(node.gossip().areNamesCurrent());
        assertTrue(cluster.runUntilTrue(2 * SECOND, node.gossip()::areNamesCurrent) >= 0);
        assertTrue(knows(node, other, List.of("db", "web")));
    }

    @Test
    void aNodeWithoutReachablePeersStopsWaiting() {
        assertTrue(new MemoryCluster(SEED).boot().gossip().areNamesCurrent());
        MemoryCluster cluster = formed(2, SEED);
        cluster.nodes().forEach(MemoryNode::crash);
        MemoryNode node = cluster.nodes().getFirst();
        node.start();
        cluster.run(7 * SECOND);
        assertFalse(node.gossip().areNamesCurrent());
        cluster.run(SECOND);
        assertTrue(node.gossip().areNamesCurrent());
    }

    @Test
    void peersNeverMissANameOfARestartingNode() {
        MemoryCluster cluster = formed(3, SEED);
        MemoryNode node = cluster.nodes().getFirst();
        List<String> names = names("this-name-needs-a-lot-of-room-on-its-page-", 60);
        List<NamedAddress> named =
                names.stream().map(name -> new NamedAddress(name, IpAddress.v4(1))).toList();
        node.gossip().publishNames(named, cluster.now());
        await(cluster, 2, node, names);
        node.crash();
        cluster.run(60 * SECOND);
        node.start();
        node.gossip().publishNames(named.reversed(), cluster.now());
        for (int i = 0; i < 3000; i++) {
            assertTrue(allKnow(cluster, node, names), cluster::explain);
            cluster.run(SECOND / 1000);
        }
    }
}
