// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MemberListener;
import warren.cluster.join.JoinFailure;
import warren.cluster.join.Redemption;
import warren.cluster.node.Capability;
import warren.cluster.node.HostPort;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.ClusterSecret;
import warren.net.IpAddress;

/// The join exchange over real TCP on the loopback, also with clients that lack the secret. The
/// member runs its gossip loop, whose socket never binds here.
@Timeout(120)
class JoinTest {
    @TempDir Path directory;

    private final SecureRandom random = new SecureRandom();
    private final Host host = new LinuxHost(new FakeTunnel());
    private final SavedNode member = TestNodes.node("member", 1);
    private final SavedNode joiner = TestNodes.node("joiner", 2);
    private final List<String> installed = new ArrayList<>();
    @AutoClose private LoopbackMember running;

    @BeforeEach
    void listen() throws IOException {
        running =
                LoopbackMember.start(
                        host, member, directory, new Recorder(), it -> joinServer(it, true));
    }

    @Test
    void joinerIsInstalledBeforeTheResponseAndLearnsAllNodes() throws IOException {
        JoinDialer.Welcome welcome =
                dialer(joiner).join(JoinAddress.tcp(List.of(running.seed())), _ -> joiner.own());
        assertEquals(List.of("joiner from 127.0.0.1"), installed);
        assertEquals(TestNodes.DESCRIPTOR, welcome.joined().cluster());
        assertEquals(member.own(), welcome.joined().responder());
        assertTrue(
                welcome.joined().nodes().stream()
                        .anyMatch(node -> node.record().equals(member.own())));
        assertEquals("joiner", running.gossip().view().members().getFirst().record().name());
    }

    /// A node may leave while its rejoin is still connecting.
    @Test
    void theRecordIsReadOnlyAfterConnecting() throws IOException {
        HostPort closed = new HostPort("127.0.0.1", LoopbackMember.freePort());
        List<Long> reads = new ArrayList<>();
        JoinDialer.Welcome _ =
                dialer(joiner)
                        .join(
                                JoinAddress.tcp(List.of(closed, running.seed())),
                                above -> {
                                    reads.add(above);
                                    return joiner.own();
                                });
        assertEquals(List.of(0L), reads);
    }

    @Test
    void joinerIsSavedBeforeTheResponse() throws IOException {
        JoinDialer.Welcome _ =
                dialer(joiner).join(JoinAddress.tcp(List.of(running.seed())), _ -> joiner.own());
        SavedNode saved = new NodeFiles(StateDirectory.open(directory)).load();
        assertEquals(List.of(new KnownNode(joiner.own(), MemberState.ALIVE, 1)), saved.others());
    }

    @Test
    void joinerThatRejectsTheNetworkIsNotInstalled() {
        JoinDialer dialer =
                new JoinDialer(
                        host,
                        TestNodes.CLUSTER,
                        TestNodes.secret(),
                        joiner.identity(),
                        network -> "not in " + network,
                        null,
                        _ -> true,
                        null);
        IOException e =
                assertThrows(
                        JoinDialer.NotJoinedException.class,
                        () ->
                                dialer.join(
                                        JoinAddress.tcp(List.of(running.seed())),
                                        _ -> joiner.own()));
        assertEquals("not in 10.100.0.0/16", e.getMessage());
        assertEquals(List.of(), running.gossip().view().members());
        assertEquals(List.of(), installed);
    }

    @Test
    void aWrongSecretGivesOneErrorAndInstallsNothing() {
        JoinDialer dialer =
                Dialers.of(
                        host,
                        TestNodes.CLUSTER,
                        ClusterSecret.random(new Random(5)),
                        joiner.identity());
        JoinDialer.NotJoinedException e =
                assertThrows(
                        JoinDialer.NotJoinedException.class,
                        () ->
                                dialer.join(
                                        JoinAddress.tcp(List.of(running.seed())),
                                        _ -> joiner.own()));
        assertEquals(1, String.valueOf(e.getMessage()).lines().count());
        assertEquals(List.of(), installed);
        assertEquals(List.of(), running.gossip().view().members());
    }

    @Test
    void evictedMemberRefusesJoins() throws IOException {
        HostPort evicted = new HostPort("127.0.0.1", LoopbackMember.freePort());
        try (Closeable _ = host.listen(evicted.port(), joinServer(running.gossip(), false))) {
            assertThrows(
                    JoinDialer.NotJoinedException.class,
                    () ->
                            dialer(joiner)
                                    .join(JoinAddress.tcp(List.of(evicted)), _ -> joiner.own()));
        }
        assertEquals(List.of(), installed);
        assertEquals(List.of(), running.gossip().view().members());
    }

    @Test
    void skipsDeadSeedsAndNamesThemIfAllAreDead() throws IOException {
        HostPort dead = new HostPort("127.0.0.1", LoopbackMember.freePort());
        JoinDialer dialer = dialer(joiner);
        JoinDialer.NotJoinedException e =
                assertThrows(
                        JoinDialer.NotJoinedException.class,
                        () -> dialer.join(JoinAddress.tcp(List.of(dead)), _ -> joiner.own()));
        assertTrue(String.valueOf(e.getMessage()).contains(dead.toString()), e.getMessage());
        assertEquals(
                member.own(),
                dialer.join(JoinAddress.tcp(List.of(dead, running.seed())), _ -> joiner.own())
                        .joined()
                        .responder());
    }

    @Test
    void givesUpOnASeedThatNeverAnswers() throws IOException {
        try (ServerSocket silent = new ServerSocket(0)) {
            HostPort never = new HostPort("127.0.0.1", silent.getLocalPort());
            assertThrows(
                    JoinDialer.NotJoinedException.class,
                    () -> dialer(joiner).join(JoinAddress.tcp(List.of(never)), _ -> joiner.own()));
        }
    }

    @Test
    void aNewNodeThatIsTooOldIsRefused() {
        NodeRecord old =
                NodeRecord.sign(
                        joiner.own().content(),
                        Set.of(Capability.EXPIRY),
                        joiner.identity(),
                        TestNodes.CLUSTER);

        assertThrows(
                JoinDialer.NotJoinedException.class,
                () -> dialer(joiner).join(JoinAddress.tcp(List.of(running.seed())), _ -> old));

        assertEquals(List.of(), running.gossip().view().members());
    }

    @Test
    void joinerWithOldStateSignsANewerRecord() throws IOException {
        JoinDialer dialer = dialer(joiner);
        JoinDialer.Welcome _ =
                dialer.join(JoinAddress.tcp(List.of(running.seed())), _ -> newer(joiner, 5));
        List<Long> asked = new ArrayList<>();
        JoinDialer.Welcome _ =
                dialer.join(
                        JoinAddress.tcp(List.of(running.seed())),
                        above -> {
                            asked.add(above);
                            return above == 0 ? joiner.own() : newer(joiner, above + 1);
                        });
        assertEquals(List.of(0L, 5L), asked);
    }

    private static NodeRecord newer(SavedNode node, long sequence) {
        return NodeRecord.sign(
                node.own().content().withSequence(sequence), node.identity(), TestNodes.CLUSTER);
    }

    @Test
    void randomBytesChangeNothing() throws IOException {
        long fixed = random.nextLong();
        Random bytes = new Random(fixed);
        for (int i = 0; i < 4; i++) {
            byte[] noise = new byte[1 + bytes.nextInt(4000)];
            bytes.nextBytes(noise);
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), running.seed().port())) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write(noise);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (IOException _) {
                // The server may also reset the connection.
            }
        }
        assertEquals(List.of(), installed, "running.seed() " + fixed);
        assertEquals(List.of(), running.gossip().view().members(), "running.seed() " + fixed);
        assertEquals(
                member.own(),
                dialer(joiner)
                        .join(JoinAddress.tcp(List.of(running.seed())), _ -> joiner.own())
                        .joined()
                        .responder());
    }

    @Test
    void aReplayedJoinIsRefused() throws IOException {
        byte[] captured;
        try (RecordingProxy proxy = new RecordingProxy(running.seed().port())) {
            HostPort through = new HostPort("127.0.0.1", proxy.port());
            JoinDialer.Welcome _ =
                    dialer(joiner).join(JoinAddress.tcp(List.of(through)), _ -> joiner.own());
            captured = proxy.sentByClient();
        }
        assertEquals(1, installed.size());
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), running.seed().port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(captured);
            socket.shutdownOutput();
            byte[] answer = socket.getInputStream().readAllBytes();
            String plain = new String(answer, StandardCharsets.ISO_8859_1);
            assertTrue(!plain.contains("member"), "the answer names a node");
            assertTrue(answer.length < 200, "the answer is " + answer.length + " bytes long");
        }
        assertEquals(1, installed.size());
    }

    @Test
    void silentConnectionsFromManySourcesDoNotBlockJoins() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 400; i++) {
                InetAddress source = InetAddress.getByName("127.0.1." + (1 + i % 40));
                silent.add(
                        new Socket(
                                InetAddress.getLoopbackAddress(),
                                running.seed().port(),
                                source,
                                0));
            }
            assertEquals(
                    member.own(),
                    dialer(joiner)
                            .join(JoinAddress.tcp(List.of(running.seed())), _ -> joiner.own())
                            .joined()
                            .responder());
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void closesSilentConnections() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), running.seed().port())) {
            socket.setSoTimeout(60_000);
            assertEquals(0, socket.getInputStream().readAllBytes().length);
        }
    }

    @Test
    void ownRecordsAreOnDiskBeforeTheyArePublished() throws IOException {
        NodeRecord record = running.gossip().recordAbove(41);
        assertEquals(42, record.sequence());
        SavedNode saved = new NodeFiles(StateDirectory.open(directory)).load();
        assertEquals(record, saved.own());
        assertEquals(record, running.gossip().view().own());
    }

    @Test
    void aRecordThatCannotBeSavedIsNotPublished() throws IOException {
        Path obstacle = Files.createDirectory(directory.resolve("records.new"));
        Files.createFile(obstacle.resolve("in the way"));
        assertThrows(IOException.class, () -> running.gossip().recordAbove(41));
        assertEquals(member.own(), running.gossip().view().own());
        Files.delete(obstacle.resolve("in the way"));
        Files.delete(obstacle);
        assertEquals(42, running.gossip().recordAbove(41).sequence());
    }

    private JoinDialer dialer(SavedNode node) {
        return Dialers.of(host, TestNodes.CLUSTER, TestNodes.secret(), node.identity());
    }

    /// @param isMember whether the answering member still belongs to the cluster
    private JoinServer joinServer(GossipLoop gossip, boolean isMember) {
        return new JoinServer(
                host,
                member,
                gossip,
                () -> isMember ? null : MemberProblems.denied(JoinFailure.EVICTED, null),
                new Recorder(),
                (_, _) -> Redemption.Denied.NOT_FOUND,
                LoopbackMember.secretFile(host, member, directory, gossip));
    }

    /// Records which nodes were installed.
    private final class Recorder implements MemberListener {
        @Override
        public void membersChanged() {}

        @Override
        public void foreignRecord(long instance) {}

        @Override
        public void recoveryDue(@Nullable NodeRecord target) {}

        @Override
        public void secretDue(NodeRecord holder, int under) {}

        @Override
        public void installed(NodeId id, IpAddress source) {
            String name =
                    running.gossip().view().members().stream()
                            .filter(each -> each.id().equals(id))
                            .map(each -> each.record().name())
                            .findFirst()
                            .orElse("nobody");
            installed.add(name + " from " + source);
        }
    }
}
