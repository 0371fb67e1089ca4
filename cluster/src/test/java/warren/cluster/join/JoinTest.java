// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.net.IpAddress;

final class JoinTest {
    private static final ClusterSecret SECRET = Nodes.secret(1);
    private static final String HOST = "192.0.2.1:51821";

    private final Identity joiner = Nodes.identity(1);
    private final Identity member = Nodes.identity(2);
    private final List<KnownNode> known = new ArrayList<>();
    private final Set<NodeId> evicted = new HashSet<>();
    private final List<KnownNode> installed = new ArrayList<>();
    private final Random random = new Random(99);
    private final List<Eviction> evictions = new ArrayList<>();
    private List<Epoch> epochs = List.of(new Epoch(SECRET, null));
    private boolean isMember;

    /// How far the responder has read the list of known nodes.
    private int furthest;

    JoinTest() {
        known.add(new KnownNode(Nodes.record(member, "member", 3), MemberState.ALIVE, 4));
    }

    @Test
    void joiningNodeIsInstalledAndReceivesAllRecords() {
        for (int i = 10; i < 90; i++) { // more than one chunk
            known.add(KnownNode.unheard(Nodes.record(Nodes.identity(i), "n" + i, i)));
        }
        List<JoinAction> ends = run(initiator(SECRET), responder());
        assertEquals(1, installed.size());
        assertEquals(joiner.id(), installed.getFirst().record().id());
        JoinAction.Joined joined = assertInstanceOf(JoinAction.Joined.class, ends.getLast());
        assertEquals(known, joined.nodes());
        assertEquals("lab", joined.cluster().name());
        assertEquals(OverlayNetwork.DEFAULT, joined.cluster().network());
        assertEquals(member.id(), joined.responder().id());
    }

    /// Two sites may use the same private addresses.
    @Test
    void connectionToSelfIsClosed() {
        epochs = List.of(new Epoch(Nodes.secret(2), null), new Epoch(SECRET, null));
        NodeRecord own = known.getFirst().record();
        JoinInitiator self =
                new JoinInitiator(HOST, Nodes.CLUSTER, SECRET, member, own, random, _ -> null);
        assertEquals(JoinFailure.CLOSED, failure(run(self, responder())));
    }

    @Test
    void responseIsBuiltOneMessageAtATime() {
        for (int i = 10; i < 310; i++) { // several chunks
            known.add(KnownNode.unheard(Nodes.record(Nodes.identity(i), "n" + i, i)));
        }
        isMember = true;
        JoinInitiator initiator = initiator(SECRET);
        JoinResponder responder = responder();
        List<JoinAction> answer = responder.onBytes(bytes(initiator.start()));
        responder.onBytes(bytes(initiator.onBytes(bytes(answer))));
        furthest = 0;
        Iterator<JoinAction> steps = responder.installed();
        assertInstanceOf(JoinAction.Send.class, steps.next(), "WELCOME");
        assertInstanceOf(JoinAction.Send.class, steps.next(), "the first NODES");
        assertTrue(furthest > 0 && furthest < 150, "read up to record " + furthest);
        steps.forEachRemaining(step -> {});
        assertEquals(known.size() - 1, furthest);
        initiator.close();
        responder.close();
    }

    @Test
    void theWrongSecretGetsOneClearErrorAndOneFixedFrame() {
        List<byte[]> down = new ArrayList<>();
        List<JoinAction> ends =
                JoinPipe.run(
                        initiator(Nodes.secret(2)),
                        responder(),
                        this::install,
                        JoinPipe.Middle.of(bytes -> bytes, bytes -> keep(bytes, down)));
        JoinAction.Failed failed = assertInstanceOf(JoinAction.Failed.class, ends.getLast());
        assertEquals(JoinFailure.WRONG_SECRET, failed.reason());
        assertEquals(
                "the secret in this token does not match the cluster at " + HOST, failed.message());
        assertEquals(1, down.size());
        assertArrayEquals(new byte[] {0, 2, 3, 2}, down.getFirst());
        assertTrue(installed.isEmpty());
    }

    @Test
    void theRightSecretOfAnotherClusterIsRefused() {
        ClusterId other = new ClusterId(5);
        NodeRecord record = NodeRecord.sign(Nodes.content("new", 1), joiner, other);
        JoinInitiator initiator =
                new JoinInitiator(HOST, other, SECRET, joiner, record, random, _ -> null);
        assertEquals(JoinFailure.WRONG_SECRET, failure(run(initiator, responder())));
    }

    @Test
    void olderSecretAdmitsOnlyKnownNodes() {
        ClusterSecret older = Nodes.secret(8);
        byte[] fresh = Nodes.secret(9).toBytes();
        ClusterSecret second = new ClusterSecret(2, fresh);
        Rotation rotation = Rotation.sign(second, older, List.of(), member, Nodes.CLUSTER);
        epochs = List.of(new Epoch(second, rotation), new Epoch(older, null));
        List<ClusterSecret> secrets = List.of(second, older);
        JoinFailure refused = failure(run(initiator(older), responder(secrets)));
        assertEquals(JoinFailure.OUTDATED, refused);
        assertTrue(installed.isEmpty());

        isMember = true;
        JoinAction.Joined joined =
                assertInstanceOf(
                        JoinAction.Joined.class,
                        run(initiator(older), responder(secrets)).getLast());
        assertEquals(epochs, joined.news().epochs());
    }

    @Test
    void evictionsSpanSeveralMessages() {
        for (int i = 0; i < 200; i++) { // more than one chunk
            evictions.add(Eviction.sign(new NodeId(1, i), "x" + i, member, Nodes.CLUSTER));
        }
        JoinAction.Joined joined =
                assertInstanceOf(
                        JoinAction.Joined.class, run(initiator(SECRET), responder()).getLast());
        assertEquals(evictions, joined.news().evictions());
    }

    /// A hostile member can fill the table, but must not keep others from learning a new secret.
    @Test
    void aFullMemberTableDoesNotBreakTheExchange() {
        KnownNode own = known.getFirst();
        while (known.size() < RecordJudge.MAX_RECORDS) {
            known.add(own);
        }
        isMember = true;
        known.add(new KnownNode(Nodes.record(joiner, "new", 1), MemberState.ALIVE, 1));
        JoinAction.Joined joined =
                assertInstanceOf(
                        JoinAction.Joined.class, run(initiator(SECRET), responder()).getLast());
        assertEquals(RecordJudge.MAX_RECORDS + 1, joined.nodes().size());
    }

    @ParameterizedTest
    @EnumSource(
            value = MemberState.class,
            names = {"DEAD", "LEFT", "FORGOTTEN"})
    void departedMembersDoNotFillTheCluster(MemberState state) {
        NodeRecord departed = Nodes.record(Nodes.identity(77), "gone", 1);
        while (known.size() < RecordJudge.MAX_RECORDS) {
            known.add(new KnownNode(departed, MemberState.ALIVE, 1));
        }
        known.add(new KnownNode(departed, state, 1));
        assertInstanceOf(JoinAction.Joined.class, run(initiator(SECRET), responder()).getLast());

        known.set(known.size() - 1, new KnownNode(departed, MemberState.SUSPECT, 1));
        assertEquals(JoinFailure.FULL, failure(run(initiator(SECRET), responder())));
    }

    /// Otherwise an evicted node could pass on secrets in a member's name.
    @Test
    void secretChainWithBadSignatureIsRefused() {
        isMember = true;
        ClusterSecret second = new ClusterSecret(2, Nodes.secret(9).toBytes());
        Rotation elsewhere = Rotation.sign(second, SECRET, List.of(), member, new ClusterId(9));
        epochs = List.of(new Epoch(second, elsewhere), new Epoch(SECRET, null));
        assertEquals(JoinFailure.BAD_PROOF, failure(run(initiator(SECRET), responder())));
    }

    private JoinResponder responder(List<ClusterSecret> secrets) {
        return new JoinResponder(Nodes.CLUSTER, secrets, member, new Membership(), random);
    }

    @Test
    void aReplayedJoinInstallsNoNode() {
        List<byte[]> up = new ArrayList<>();
        JoinPipe.run(
                initiator(SECRET),
                responder(),
                this::install,
                JoinPipe.Middle.of(bytes -> keep(bytes, up), bytes -> bytes));
        assertEquals(1, installed.size());
        JoinResponder replayed = responder();
        List<JoinAction> steps = new ArrayList<>();
        for (byte[] bytes : up) {
            steps.addAll(replayed.onBytes(bytes));
        }
        assertInstanceOf(JoinAction.Send.class, steps.getFirst());
        assertEquals(JoinFailure.MALFORMED, failure(steps));
        assertEquals(2, steps.size());
    }

    @Test
    void anyFlippedBitFailsTheJoin() {
        for (int frame = 0; frame < 6; frame++) {
            for (int bit = 0; bit < 64 * 8; bit += 57) {
                Flip flip = new Flip(frame, bit);
                installed.clear();
                List<JoinAction> ends =
                        JoinPipe.run(initiator(SECRET), responder(), this::install, flip);
                if (flip.flipped) {
                    assertInstanceOf(
                            JoinAction.Failed.class,
                            ends.getLast(),
                            "frame " + frame + " bit " + bit);
                    assertTrue(frame > 2 || installed.isEmpty());
                }
            }
        }
    }

    @Test
    void bytesMayArriveInPiecesOfAnySize() {
        isMember = true;
        JoinInitiator initiator = initiator(SECRET);
        JoinResponder responder = responder();
        List<JoinAction> up = initiator.start();
        JoinAction last = up.getLast();
        while (!(last instanceof JoinAction.Joined)) {
            List<JoinAction> down = new ArrayList<>();
            for (byte b : bytes(up)) {
                down.addAll(responder.onBytes(new byte[] {b}));
            }
            if (down.getLast() instanceof JoinAction.Install) {
                responder.installed().forEachRemaining(down::add);
            }
            up = new ArrayList<>();
            for (byte b : bytes(down)) {
                up.addAll(initiator.onBytes(new byte[] {b}));
            }
            last = up.getLast();
        }
        initiator.close();
        responder.close();
    }

    @Test
    void anEvictedNodeIsDenied() {
        evicted.add(joiner.id());
        assertEquals(JoinFailure.EVICTED, failure(run(initiator(SECRET), responder())));
        assertTrue(installed.isEmpty());
    }

    @Test
    void staleRecordIsDeniedWithTheSequenceToExceed() {
        known.add(KnownNode.unheard(Nodes.record(joiner, "new", 41)));
        JoinAction.Failed failed =
                assertInstanceOf(
                        JoinAction.Failed.class, run(initiator(SECRET), responder()).getLast());
        assertEquals(JoinFailure.OUTRUN, failed.reason());
        assertEquals(41, failed.argument());
        assertTrue(installed.isEmpty());
    }

    @Test
    void aKnownNodeComesBackWithItsIncarnation() {
        known.add(new KnownNode(Nodes.record(joiner, "new", 1), MemberState.DEAD, 9));
        run(initiator(SECRET), responder());
        assertEquals(MemberState.ALIVE, installed.getFirst().state());
        assertEquals(9, installed.getFirst().incarnation());
    }

    @Test
    void stolenRecordFailsTheProof() {
        NodeRecord stolen = Nodes.record(Nodes.identity(5), "victim", 8);
        JoinInitiator thief =
                new JoinInitiator(HOST, Nodes.CLUSTER, SECRET, joiner, stolen, random, _ -> null);
        assertEquals(JoinFailure.BAD_PROOF, failure(run(thief, responder())));
        assertTrue(installed.isEmpty());
    }

    @Test
    void hostileBytesNeverThrow() {
        Random hostile = new Random(4);
        for (int i = 0; i < 500; i++) {
            byte[] bytes = new byte[hostile.nextInt(200)];
            hostile.nextBytes(bytes);
            if (bytes.length > 4 && hostile.nextBoolean()) {
                bytes[0] = 0;
                bytes[1] = (byte) Math.min(50, bytes.length - 2);
                bytes[2] = (byte) hostile.nextInt(6);
                bytes[3] = 1;
            }
            JoinResponder responder = responder();
            responder.onBytes(bytes);
            responder.onEnd();
            JoinInitiator initiator = initiator(SECRET);
            initiator.start();
            initiator.onBytes(bytes);
            initiator.onEnd();
        }
        assertTrue(installed.isEmpty());
    }

    @Test
    void earlyCloseIsReported() {
        JoinInitiator initiator = initiator(SECRET);
        initiator.start();
        assertEquals(JoinFailure.CLOSED, failure(initiator.onEnd()));
        assertTrue(initiator.onBytes(new byte[100]).isEmpty());
        assertThrows(IllegalStateException.class, () -> responder().installed());
    }

    @Test
    void aHelloAboveTheLimitIsNotAnswered() {
        JoinResponder responder = responder();
        responder.limit(_ -> false);
        assertEquals(JoinFailure.CLOSED, failure(run(initiator(SECRET), responder)));
        assertTrue(installed.isEmpty());
    }

    @Test
    void limiterTracksEachSourceSeparately() {
        JoinLimiter limiter = new JoinLimiter();
        IpAddress source = IpAddress.parse("2001:db8::1");
        int heard = 0;
        for (int i = 0; i < 20; i++) {
            heard += limiter.hear(source, false, 0) ? 1 : 0;
        }
        assertEquals(5, heard);
        IpAddress neighbour = IpAddress.parse("2001:db8::2");
        assertTrue(!limiter.hear(neighbour, false, 0), "the same /64");
        assertTrue(limiter.hear(neighbour, true, 0), "an old secret blocks no new node");
        assertTrue(limiter.hear(IpAddress.parse("192.0.2.1"), false, 0));
        assertTrue(limiter.hear(source, false, 2_000_000_000L));
    }

    @Test
    void hellosDoNotUseUpTheTotalLimit() {
        JoinLimiter limiter = new JoinLimiter();
        for (int i = 0; i < 5000; i++) {
            limiter.hear(IpAddress.parse("10.0." + i / 250 + "." + i % 250), true, 0);
        }
        int admitted = 0;
        for (int i = 0; i < 300; i++) {
            admitted += limiter.admit(0) ? 1 : 0;
        }
        assertEquals(200, admitted);
    }

    private JoinInitiator initiator(ClusterSecret secret) {
        NodeRecord record = Nodes.record(joiner, "new", 1);
        return new JoinInitiator(HOST, Nodes.CLUSTER, secret, joiner, record, random, _ -> null);
    }

    private JoinResponder responder() {
        return new JoinResponder(Nodes.CLUSTER, List.of(SECRET), member, new Membership(), random);
    }

    private List<JoinAction> run(JoinInitiator initiator, JoinResponder responder) {
        return JoinPipe.run(initiator, responder, this::install);
    }

    private static JoinFailure failure(List<JoinAction> steps) {
        return assertInstanceOf(JoinAction.Failed.class, steps.getLast()).reason();
    }

    private static byte[] keep(byte[] bytes, List<byte[]> where) {
        where.add(bytes);
        return bytes;
    }

    private static byte[] bytes(List<JoinAction> steps) {
        WireWriter out = new WireWriter();
        for (JoinAction step : steps) {
            if (step instanceof JoinAction.Send(byte[] sent)) {
                out.put(sent);
            }
        }
        return out.toBytes();
    }

    /// Flips one bit of one frame, counted over both directions. Skips the frame's length, since
    /// that would only make the other side wait.
    private static final class Flip implements JoinPipe.Middle {
        private final int frame;
        private final int bit;
        private int seen;
        private boolean flipped;

        Flip(int frame, int bit) {
            this.frame = frame;
            this.bit = bit;
        }

        @Override
        public byte[] toResponder(byte[] bytes) {
            return flip(bytes);
        }

        @Override
        public byte[] toInitiator(byte[] bytes) {
            return flip(bytes);
        }

        private byte[] flip(byte[] bytes) {
            int at = 2 + bit / 8;
            if (seen++ != frame || at >= bytes.length) {
                return bytes;
            }
            byte[] changed = Arrays.copyOf(bytes, bytes.length);
            changed[at] ^= (byte) (1 << (bit % 8));
            flipped = true;
            return changed;
        }
    }

    private void install(JoinAction.Install step) {
        installed.add(step.newcomer());
    }

    private final class Membership implements JoinResponder.Cluster {
        @Override
        public ClusterDescriptor descriptor() {
            return new ClusterDescriptor(Nodes.CLUSTER, "lab", OverlayNetwork.DEFAULT, 1);
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return isMember
                    || installed.stream().anyMatch(node -> node.record().id().equals(record.id()));
        }

        @Override
        public List<Epoch> epochs() {
            return epochs;
        }

        @Override
        public List<Eviction> evictions() {
            return evictions;
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return evicted.contains(id);
        }

        @Override
        public List<KnownNode> known() {
            return new AbstractList<>() {
                @Override
                public KnownNode get(int index) {
                    furthest = Math.max(furthest, index);
                    return known.get(index);
                }

                @Override
                public int size() {
                    return known.size();
                }
            };
        }
    }

    @Test
    void oneSourceBehindAWorkerBlocksNeitherOtherSourcesNorTheWorkerItself() {
        JoinLimiter atWorker = new JoinLimiter();
        JoinLimiter atAdmin = new JoinLimiter();
        IpAddress worker = IpAddress.parse("fd00::1");
        for (long millis = 0; millis < 60_000; millis++) {
            long now = millis * 1_000_000;
            if (atWorker.forward(IpAddress.parse("192.0.2.1"), now)) {
                assertTrue(atAdmin.hearForwarded(worker, now));
            }
            if (millis % 2000 == 0) {
                assertTrue(atWorker.forward(IpAddress.parse("192.0.2.2"), now));
                assertTrue(atAdmin.hearForwarded(worker, now));
                assertTrue(atAdmin.hear(worker, false, now));
            }
        }
    }
}
