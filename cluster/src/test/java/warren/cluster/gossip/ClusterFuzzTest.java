// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import warren.cluster.address.AddressPlan;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinMessage;
import warren.cluster.join.JoinToken;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.NodeRecordCodec;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.StateFiles;

/// Whatever unauthenticated clients, members and disks pass to the parsers, they return values.
/// Tokens and state files throw only the exception they promise. What a parser accepts is written
/// again the same way.
final class ClusterFuzzTest {
    private static final Identity MEMBER = Nodes.identity(1);
    private static final Identity OTHER = Nodes.identity(2);
    private static final NodeRecord OWN = Nodes.record(MEMBER, "member", 1);
    private static final NodeRecord THEIRS = Nodes.record(OTHER, "other", 1);
    private static final List<ClusterSecret> SECRETS = List.of(Nodes.secret(1));

    @FuzzTest
    void nodeRecord(byte[] bytes) {
        if (NodeRecord.parse(bytes) instanceof NodeRecord record) {
            byte[] body =
                    NodeRecordCodec.encode(
                            record.content(), record.identity(), record.agreementKey());
            byte[] again =
                    new WireWriter()
                            .put(body)
                            .put(NodeRecordCodec.limitsField(record.content()))
                            .put(new byte[64])
                            .toBytes();
            if (!(NodeRecord.parse(again) instanceof NodeRecord second)
                    || !second.content().equals(record.content())) {
                throw new AssertionError("a record that is not read back");
            }
        }
    }

    @FuzzTest
    void workerLimits(byte[] bytes) {
        WorkerLimits limits = WorkerLimits.parse(bytes);
        if (limits != null && !limits.equals(WorkerLimits.parse(limits.toBytes()))) {
            throw new AssertionError("limits that are not read back");
        }
    }

    @FuzzTest
    void namePage(byte[] bytes) {
        NamePage page = NamePage.parse(bytes);
        if (page != null && NamePage.fit(page.names())) {
            byte[] again =
                    NamePage.sign(
                                    page.number(),
                                    page.sequence(),
                                    page.names(),
                                    MEMBER,
                                    Nodes.CLUSTER)
                            .toBytes();
            int names = 1 + NodeId.LENGTH; // skips the node id, which differs
            if (!Arrays.equals(again, names, again.length - 64, bytes, names, bytes.length - 64)) {
                throw new AssertionError("a page that is not written again the same way");
            }
        }
    }

    @FuzzTest
    void networkEntries(byte[] bytes) {
        List<NetworkEntry> entries = NetworkCodec.read(new WireReader(bytes));
        byte[] file = NetworkCodec.toFile(NetworkTable.EMPTY.merge(entries).entries());
        if (!NetworkCodec.parseFile(file)
                .equals(NetworkTable.EMPTY.merge(entries.reversed()).entries())) {
            throw new AssertionError("the saved table depends on the order of its entries");
        }
    }

    @FuzzTest
    void joinToken(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        for (String token : List.of(text, "warren1." + text)) {
            try {
                JoinToken parsed = JoinToken.parse(token);
                if (!JoinToken.parse(parsed.encode()).equals(parsed)) {
                    throw new AssertionError("a token that is not read back");
                }
            } catch (IllegalArgumentException _) { // as promised
            }
        }
    }

    /// Sealed by a member, so that the fuzzer gets past the MAC.
    @FuzzTest
    void gossipDatagram(byte[] bytes) {
        Gossip gossip =
                new Gossip(
                        Nodes.CLUSTER,
                        MEMBER,
                        OWN,
                        SECRETS,
                        new Gossip.Outbox() {
                            @Override
                            public void send(NodeId to, warren.net.IpAddress at, byte[] payload) {
                                if (payload.length > Gossip.MAX_DATAGRAM) {
                                    throw new AssertionError("a datagram too long");
                                }
                            }

                            @Override
                            public void on(GossipEvent event) {
                                // any event is allowed
                            }
                        },
                        new Random(1),
                        0,
                        new RecordJudge(Nodes.CLUSTER));
        gossip.learn(List.of(new KnownNode(THEIRS, MemberState.ALIVE, 1)), 0);
        MemberEntry member = new MemberEntry(OWN, MemberState.ALIVE, 1, 0);
        MemberEntry other = new MemberEntry(THEIRS, MemberState.ALIVE, 1, 0);
        int type = bytes.length == 0 ? 0 : bytes[0];
        byte[] sealed =
                new GossipSeal(OTHER, SECRETS)
                        .seal(member, other, type, 1, new WireWriter().put(bytes));
        gossip.onDatagram(NodeAddress.of(Nodes.CLUSTER, OTHER.id()), sealed, 1);
        gossip.onDatagram(NodeAddress.of(Nodes.CLUSTER, OTHER.id()), bytes, 2);
        gossip.onTimer(2_000_000_000L);
    }

    @FuzzTest
    void joinMessage(byte[] bytes) {
        JoinMessage.parse(bytes);
    }

    @FuzzTest
    void joinStream(byte[] bytes) {
        NodeRecord record = Nodes.record(OTHER, "other", 1);
        try (JoinInitiator initiator =
                new JoinInitiator(
                        "h",
                        Nodes.CLUSTER,
                        SECRETS.getFirst(),
                        OTHER,
                        record,
                        new Random(1),
                        _ -> null)) {
            initiator.start();
            initiator.onBytes(bytes);
            initiator.onEnd();
        }
    }

    @FuzzTest
    void stateFiles(byte[] bytes) {
        try {
            StateFiles.parseRecords(bytes);
        } catch (IllegalArgumentException _) { // as promised
        }
        try {
            AddressPlan.parse(bytes, OverlayNetwork.DEFAULT, MEMBER.id(), new Random(1));
        } catch (IllegalArgumentException _) { // as promised
        }
    }
}
