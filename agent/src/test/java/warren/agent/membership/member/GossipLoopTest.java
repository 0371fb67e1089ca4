// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.NodeSettings;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireguardKeys;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.NamesFile;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// How the loop treats records of its own node that it did not sign. Uses real files and no socket,
/// since no link has the node address.
class GossipLoopTest {
    private static final ClusterId CLUSTER = new ClusterId(0x1122334455L);
    private static final long OUR_INSTANCE = 1;
    private static final long FOREIGN_INSTANCE = 2;

    @TempDir Path directory;

    private final Random random = new Random(3);
    private final Identity identity = Identity.generate(random);
    private final Listener listener = new Listener();
    private List<KnownNode> others = List.of();
    private GossipLoop gossip;

    @BeforeEach
    void start() throws IOException {
        gossip = loop();
        gossip.start();
    }

    private GossipLoop loop() throws IOException {
        return loop(new LinuxHost(new FakeTunnel()));
    }

    private GossipLoop loop(Host host) throws IOException {
        ClusterSecret secret = ClusterSecret.random(random);
        SavedNode node =
                new SavedNode(
                        identity,
                        new PrivateKey(bytes()),
                        List.of(secret),
                        new NodeSettings("n", List.of(), List.of(), List.of(), null),
                        new ClusterDescriptor(CLUSTER, "c", OverlayNetwork.DEFAULT, 1),
                        record(1, OUR_INSTANCE),
                        others);
        NodeFiles files = new NodeFiles(StateDirectory.open(directory));
        TestNodes.save(files, node);
        return new GossipLoop(host, node, files, 51821, listener);
    }

    @AfterEach
    void stop() {
        gossip.stop();
    }

    private void admit(KnownNode node) throws IOException {
        gossip.admit(node, gossip.keyring().newest().tag());
    }

    @Test
    void aStartFromOldStateIsNotReportedAsAClone() throws IOException {
        KnownNode newer = ours(7);
        for (int i = 0; i < 5; i++) {
            admit(newer);
        }
        assertTrue(gossip.recordAbove(0).sequence() > 7);
        assertEquals(Set.of(), gossip.status().clones().keySet());
    }

    /// A member that has heard the leave tells a rejoin in progress to use a newer record.
    @Test
    void noRecordIsSignedAfterLeaving() throws IOException {
        long last = gossip.recordAbove(0).sequence();
        gossip.leave();
        gossip.publish(content -> content.withEpochs(List.of(7)));
        gossip.publishKeys(new WireguardKeys(new PublicKey(bytes()), null));
        assertThrows(IOException.class, () -> gossip.recordAbove(last + 1));
        assertEquals(last, new NodeFiles(StateDirectory.open(directory)).load().own().sequence());
    }

    @Test
    void newerRecordsInJoinExchangesAreReportedAsAClone() throws IOException {
        for (long sequence : new long[] {10, 20, 30}) {
            assertTrue(gossip.recordAbove(sequence).sequence() > sequence);
        }
        assertEquals(Set.of(identity.id()), gossip.status().clones().keySet());
    }

    @Test
    void severalNewerRecordsInARowAreReportedAsAClone() throws IOException {
        for (long sequence : new long[] {10, 20, 30}) {
            admit(ours(sequence));
            assertTrue(gossip.recordAbove(0).sequence() > sequence);
        }
        assertEquals(Set.of(identity.id()), gossip.status().clones().keySet());
    }

    @Test
    void nodesKnownFromDiskAreInTheViewFromTheStart() throws IOException {
        others =
                IntStream.range(0, 100)
                        .mapToObj(_ -> record(Identity.generate(random), 1, OUR_INSTANCE))
                        .map(KnownNode::unheard)
                        .toList();
        GossipLoop resumed = loop();
        resumed.start();
        int seen = resumed.view().members().size();
        resumed.stop();
        assertEquals(100, seen);
    }

    @Test
    void leftStateSurvivesARestart() throws IOException {
        NodeRecord gone = record(Identity.generate(random), 4, FOREIGN_INSTANCE);
        NodeRecord dead = record(Identity.generate(random), 4, FOREIGN_INSTANCE);
        others =
                List.of(
                        new KnownNode(gone, MemberState.LEFT, 3),
                        new KnownNode(dead, MemberState.DEAD, 3));
        GossipLoop resumed = loop();
        resumed.start();
        resumed.stop();
        NodeFiles files = new NodeFiles(StateDirectory.open(directory));
        List<KnownNode> saved = Objects.requireNonNull(files.load()).others();
        assertTrue(saved.contains(new KnownNode(gone, MemberState.LEFT, 3)), saved::toString);
        assertEquals(2, saved.size());
        resumed = loop();
        resumed.start();
        resumed.admit(new KnownNode(gone, MemberState.DEAD, 3), resumed.keyring().newest().tag());
        boolean stays =
                resumed.view().members().stream()
                        .anyMatch(
                                member ->
                                        member.id().equals(gone.id())
                                                && member.state() == MemberState.LEFT);
        resumed.stop();
        assertTrue(stays, "an old report does not bring it back");
    }

    @Test
    void alternatingInstancesAreACloneAndARestartIsNot() throws IOException {
        Identity restarting = Identity.generate(random);
        Identity cloned = Identity.generate(random);
        for (int i = 1; i <= 4; i++) {
            admit(KnownNode.unheard(record(restarting, i, 100 + i)));
            admit(KnownNode.unheard(record(cloned, i, 100 + i % 2)));
        }
        assertEquals(Set.of(cloned.id()), gossip.status().clones().keySet());
    }

    @Test
    void loadsSavedNamesAndIgnoresADamagedFile() throws IOException {
        gossip.stop();
        Identity peer = Identity.generate(random);
        others = List.of(KnownNode.unheard(record(peer, 1, FOREIGN_INSTANCE)));
        List<NamedAddress> names = List.of(new NamedAddress("db", IpAddress.parse("10.100.0.2")));
        NodeFiles files = new NodeFiles(StateDirectory.open(directory));
        files.directory()
                .write(
                        NodeFiles.NAMES,
                        NamesFile.encode(List.of(NamePage.sign(0, 1, names, peer, CLUSTER))));
        start();
        assertEquals(Map.of(peer.id(), names), gossip.names().all());
        gossip.stop();

        Files.writeString(directory.resolve("names"), "damaged");
        start();
        assertEquals(Map.of(), gossip.names().all());
        gossip.stop();
        files.forget();
        assertFalse(Files.exists(directory.resolve("names")));
    }

    private KnownNode ours(long sequence) {
        return new KnownNode(record(sequence, FOREIGN_INSTANCE), MemberState.ALIVE, 1);
    }

    private NodeRecord record(long sequence, long instance) {
        return record(identity, sequence, instance);
    }

    private static NodeRecord record(Identity identity, long sequence, long instance) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 5);
        NodeContent content =
                new NodeContent(
                        sequence,
                        instance,
                        "n",
                        new PublicKey(key),
                        List.of(),
                        51821,
                        List.of(),
                        List.of(1));
        return NodeRecord.sign(content, identity, CLUSTER);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return bytes;
    }

    private static final class Listener implements MemberListener {
        @Override
        public void membersChanged() {}

        @Override
        public void foreignRecord(long instance) {}

        @Override
        public void recoveryDue(@Nullable NodeRecord target) {}

        @Override
        public void secretDue(NodeRecord holder, int under) {}

        @Override
        public void installed(NodeId joiner, IpAddress source) {}
    }

    @Test
    void aFloodOfNewerRecordsCausesFewSavesAndTheLastIsStillAnswered() throws IOException {
        MemoryNetwork network = new MemoryNetwork(1);
        gossip.stop();
        gossip = loop(network.add());
        gossip.start();
        Set<Long> signed = new HashSet<>();
        for (long sequence = 10; sequence <= 1000; sequence += 10) {
            admit(ours(sequence));
            network.pass(Duration.ofMillis(1));
            signed.add(gossip.view().own().sequence());
        }
        assertEquals(Set.of(11L, 21L, 31L, 41L, 51L), signed);
        network.pass(Duration.ofSeconds(2));
        assertEquals(1001, gossip.view().own().sequence());
        network.pass(Duration.ofSeconds(10));
        assertEquals(1001, new NodeFiles(StateDirectory.open(directory)).load().own().sequence());
    }
}
