// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.join.JoinMessage;
import warren.cluster.join.JoinToken;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.NodeRecordCodec;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.ParsedRecord.Malformed;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.Epoch;
import warren.cluster.store.StateFiles;
import warren.net.IpPrefix;
import warren.net.PublicKey;

final class CodecTest {
    private static final List<HostPort> SEEDS =
            List.of(
                    HostPort.parse("192.0.2.1:51821", 1),
                    HostPort.parse("[2001:db8::1]:4000", 1),
                    HostPort.parse("Seed.Example", 51821));

    private static final List<IpPrefix> TRUSTED =
            Stream.of("10.0.0.0/24", "10.1.0.0/16", "192.0.2.0/25", "172.16.0.0/20")
                    .map(IpPrefix::parse)
                    .toList();

    private final Identity identity = Nodes.identity(1);

    @Test
    void tokenRoundTrips() {
        JoinToken token = new JoinToken(Nodes.CLUSTER, Nodes.secret(1), SEEDS);
        String text = token.encode();
        assertTrue(text.startsWith("warren1."));
        assertEquals(token, JoinToken.parse("  " + text + "\n"));
        assertEquals("seed.example:51821", token.seeds().get(2).toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "warren1.", "warren1.!!!!", "warren2.AAAA", "hello", "warren1.AAAA"})
    void invalidTokensAreRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> JoinToken.parse(text));
    }

    @Test
    void damagedTokenIsRefusedWithoutEchoingIt() {
        String text = new JoinToken(Nodes.CLUSTER, Nodes.secret(1), SEEDS).encode();
        for (int i = 8; i < text.length(); i++) {
            char other = text.charAt(i) == 'A' ? 'B' : 'A';
            String damaged = text.substring(0, i) + other + text.substring(i + 1);
            String cut = text.substring(0, i);
            for (String bad : List.of(damaged, cut)) {
                if (bad.equals(text)) {
                    continue;
                }
                IllegalArgumentException e =
                        assertThrows(IllegalArgumentException.class, () -> JoinToken.parse(bad));
                assertFalse(e.getMessage().contains(text.substring(12, 24)));
            }
        }
    }

    @Test
    void recordWithAllFieldsRoundTrips() {
        NodeContent content =
                new NodeContent(
                        5,
                        -9,
                        "node-1.lab",
                        key(1),
                        SEEDS,
                        51821,
                        List.of(Nodes.claim("10.100.4.0/26", 300), Nodes.claim("10.100.0.3/32", 1)),
                        List.of(4, 3),
                        TRUSTED,
                        List.of(identity.id(), new NodeId(7, 8)),
                        false,
                        null);
        NodeRecord record = NodeRecord.sign(content, identity, Nodes.CLUSTER);
        NodeRecord parsed = parsed(record.toBytes());
        assertEquals(content, parsed.content());
        assertEquals(identity.key(), parsed.identity());
        assertTrue(parsed.isSignedFor(Nodes.CLUSTER));
        assertFalse(parsed.isSignedFor(new ClusterId(1)), "bound to its cluster");
    }

    @Test
    void aFieldOfALaterVersionIsSkippedAndKept() {
        byte[] body = body();
        byte[] extended = new WireWriter().put(body).field(200, new byte[] {1, 2}).toBytes();
        byte[] signed =
                new WireWriter()
                        .put(
                                "warren node record 1\0"
                                        .getBytes(java.nio.charset.StandardCharsets.US_ASCII))
                        .put(Nodes.CLUSTER.toBytes())
                        .put(extended)
                        .toBytes();
        byte[] bytes = new WireWriter().put(extended).put(identity.sign(signed)).toBytes();
        NodeRecord record = parsed(bytes);
        assertTrue(record.isSignedFor(Nodes.CLUSTER));
        assertArrayEquals(bytes, record.toBytes());
    }

    private byte[] body() {
        return NodeRecordCodec.encode(
                Nodes.content("n", 1), identity.key(), identity.agreementKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0a00000018 0a00000118", "0a00000021", "0a0000", "0a00000118"})
    void invalidTrustedSubnetIsMalformed(String field) {
        byte[] value = HexFormat.of().parseHex(field.replace(" ", ""));
        byte[] bytes = new WireWriter().put(body()).field(21, value).put(new byte[64]).toBytes();
        assertEquals(Malformed.BAD_FIELD, NodeRecord.parse(bytes));
    }

    @Test
    void unorderedOrDuplicateFieldsAreMalformed() {
        byte[] body = body();
        byte[] twice = new WireWriter().put(body).field(9, new byte[4]).put(new byte[64]).toBytes();
        assertEquals(Malformed.BAD_FIELD, NodeRecord.parse(twice));
    }

    @Test
    void recordLengthIsLimitedToOneDatagram() {
        List<Claim> claims = new ArrayList<>();
        for (int i = 0; i < NodeContent.MAX_CLAIMS; i++) {
            claims.add(Nodes.claim("10.100.1." + i, 100));
        }
        List<HostPort> endpoints = new ArrayList<>();
        for (int i = 0; i < NodeContent.MAX_ENDPOINTS; i++) {
            endpoints.add(HostPort.parse("[2001:db8::" + i + "]:51820", 1));
        }
        NodeContent content =
                Nodes.content("a".repeat(63), Long.MAX_VALUE)
                        .withClaims(claims)
                        .withTrusted(TRUSTED)
                        .withRelays(List.of(identity.id(), new NodeId(7, 8)))
                        .withEndpoints(endpoints);
        NodeRecord record = NodeRecord.sign(content, identity, Nodes.CLUSTER);
        byte[] update = GossipUpdate.node(record, MemberState.ALIVE, 1);
        assertTrue(update.length <= GossipSender.ROOM);
        NodeContent longer =
                content.withEndpoints(
                        List.of(
                                new HostPort("a".repeat(250), 1),
                                new HostPort("b".repeat(250), 1)));
        assertThrows(
                IllegalArgumentException.class,
                () -> NodeRecord.sign(longer, identity, Nodes.CLUSTER));
    }

    @Test
    void modifiedOrTruncatedRecordIsRejected() {
        byte[] bytes = Nodes.record(identity, "n", 1, Nodes.claim("10.100.4.0/26", 3)).toBytes();
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 4;
            assertFalse(isGenuine(changed), "byte " + i);
            assertFalse(isGenuine(Arrays.copyOf(bytes, i)), "length " + i);
        }
        assertTrue(isGenuine(bytes));
    }

    @Test
    void recordOfAnotherClusterFailsVerification() {
        NodeContent content = Nodes.content("a", 9);
        assertFalse(isGenuine(NodeRecord.sign(content, identity, new ClusterId(3)).toBytes()));
    }

    @Test
    void leaveRecordRoundTrips() {
        NodeRecord last =
                NodeRecord.sign(
                        Nodes.content("a", 9, Nodes.claim("10.100.4.0/26", 3)).farewell(),
                        identity,
                        Nodes.CLUSTER);
        NodeRecord parsed = (NodeRecord) NodeRecord.parse(last.toBytes());
        assertTrue(parsed.content().leaving());
        assertEquals(10, parsed.sequence());
        assertTrue(parsed.content().claims().isEmpty());
    }

    private static boolean isGenuine(byte[] bytes) {
        RecordJudge verifier = new RecordJudge(Nodes.CLUSTER);
        return verifier.parse(bytes) instanceof NodeRecord record && verifier.isGenuine(record);
    }

    @Test
    void stateFilesRoundTripAndDetectDamage() {
        ClusterDescriptor cluster =
                new ClusterDescriptor(Nodes.CLUSTER, "lab", OverlayNetwork.DEFAULT, 2);
        List<NodeRecord> records =
                List.of(Nodes.record(identity, "a", 1), Nodes.record(Nodes.identity(2), "b", 1));
        List<KnownNode> nodes =
                records.stream().map(it -> new KnownNode(it, MemberState.LEFT, 3)).toList();
        byte[] recordsFile = StateFiles.records(cluster, nodes);
        assertEquals(new StateFiles.Records(cluster, nodes), StateFiles.parseRecords(recordsFile));
        byte[] identityFile = StateFiles.identity(identity);
        assertEquals(identity.key(), StateFiles.parseIdentity(identityFile).key());
        List<Epoch> epochs =
                List.of(new Epoch(Nodes.secret(1), null), new Epoch(Nodes.secret(2), null));
        var secrets = new StateFiles.SecretsFile(Nodes.CLUSTER, epochs, List.of());
        byte[] secretFile = StateFiles.secrets(secrets);
        assertEquals(secrets, StateFiles.parseSecrets(secretFile));
        for (int i = 0; i < secretFile.length; i++) {
            byte[] damaged = secretFile.clone();
            damaged[i] ^= 1;
            byte[] cut = Arrays.copyOf(secretFile, i);
            assertThrows(IllegalArgumentException.class, () -> StateFiles.parseSecrets(damaged));
            assertThrows(IllegalArgumentException.class, () -> StateFiles.parseSecrets(cut));
        }
        assertThrows(IllegalArgumentException.class, () -> StateFiles.parseIdentity(secretFile));
    }

    @Test
    void randomBytesNeverThrow() {
        Random random = new Random(12);
        byte[] valid = Nodes.record(identity, "n", 1, Nodes.claim("10.100.4.0/26", 3)).toBytes();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = random.nextBoolean() ? valid.clone() : new byte[random.nextInt(1200)];
            for (int j = 0; j < 6 && bytes.length > 0; j++) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            NodeRecord.parse(bytes);
            JoinMessage.parse(bytes);
            GossipDatagram.parse(random.nextInt(10), new WireReader(bytes), identity.id());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":1",
                "[::1",
                "[::1]x",
                "host:0",
                "host:65536",
                "1.2.3",
                "-a",
                "a b:1",
                "h:99999999"
            })
    void invalidHostsAndPortsAreRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text, 51820));
    }

    private static NodeRecord parsed(byte[] bytes) {
        return assertInstanceOf(NodeRecord.class, NodeRecord.parse(bytes));
    }

    private static PublicKey key(int fill) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) fill);
        return new PublicKey(bytes);
    }
}
