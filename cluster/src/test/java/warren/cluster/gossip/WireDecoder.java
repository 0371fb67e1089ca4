// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinMessage;
import warren.cluster.join.JoinResponder;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.ParsedRecord;
import warren.cluster.node.WireReader;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.net.PrivateKey;
import warren.wireguard.X25519;

/// Authenticates a wire sample and describes its content. `testing/systemtest/wire-samples` also
/// compiles this class against the last release, to record what the writer itself read.
final class WireDecoder {
    static final Identity SENDER = Nodes.identity(1);
    static final Identity RECEIVER = Nodes.identity(2);
    static final ClusterSecret SECRET = Nodes.secret(1);

    private WireDecoder() {}

    static String decode(String format, byte[] bytes) {
        return switch (format) {
            case "datagram" -> datagram(bytes);
            case "record" -> record(NodeRecord.parse(bytes));
            case "page" ->
                    words(
                            "signed="
                                    + NamePage.parse(bytes).isSignedBy(SENDER.key(), Nodes.CLUSTER),
                            page(bytes));
            case "rotation" -> rotation(Epoch.read(new WireReader(bytes)));
            case "denial" -> JoinMessage.parse(bytes).toString();
            case "join-request" -> steps(responder().onBytes(bytes));
            case "join-reply" -> {
                JoinInitiator initiator = initiator();
                initiator.start();
                yield steps(initiator.onBytes(bytes));
            }
            case "token" -> {
                JoinToken token = JoinToken.parse(new String(bytes, US_ASCII));
                yield words(
                        token.cluster(),
                        token.secret().number(),
                        token.secret().equals(SECRET),
                        token.seeds());
            }
            case "probe" -> String.valueOf(Probe.open(bytes, probeKey(2, 1)));
            default -> throw new IllegalArgumentException(format);
        };
    }

    static MemberEntry entry(Identity identity) {
        return new MemberEntry(
                Nodes.record(identity, "n" + identity.id(), 3), MemberState.ALIVE, 5, 0);
    }

    static ProbeKey probeKey(int own, int peer) {
        PrivateKey key = new PrivateKey(Nodes.secret(own).toBytes());
        X25519 curve = new X25519();
        return ProbeKey.derive(
                key,
                curve.publicKey(key),
                curve.publicKey(new PrivateKey(Nodes.secret(peer).toBytes())));
    }

    /// Both sides generate fixed ephemeral keys, so either half of a recorded exchange can be
    /// replayed.
    static JoinInitiator initiator() {
        return new JoinInitiator(
                "seed",
                Nodes.CLUSTER,
                SECRET,
                SENDER,
                entry(SENDER).record,
                new Random(1),
                _ -> null);
    }

    static JoinResponder responder() {
        RotatedCluster cluster = new RotatedCluster();
        return new JoinResponder(
                Nodes.CLUSTER,
                cluster.epochs().stream().map(Epoch::clusterSecret).toList(),
                RECEIVER,
                cluster,
                new Random(2));
    }

    private static String datagram(byte[] bytes) {
        WireReader in = new WireReader(bytes, 0, bytes.length - GossipLayout.MAC_LENGTH);
        GossipDatagram.Header header = GossipDatagram.Header.read(in);
        GossipDrop drop =
                new GossipSeal(RECEIVER, List.of(SECRET)).check(entry(SENDER), header, bytes);
        return drop != null
                ? drop.name()
                : words(
                        header,
                        header.version() == GossipLayout.VERSION,
                        GossipDatagram.parse(header.type(), in, SENDER.id()));
    }

    private static String record(ParsedRecord parsed) {
        if (!(parsed instanceof NodeRecord record)) {
            return parsed.toString();
        }
        NodeContent content = record.content();
        return words(
                record.id(),
                "signed=" + record.isSignedFor(Nodes.CLUSTER),
                record.tag(),
                content.sequence(),
                content.instance(),
                content.name(),
                content.wireguardKey().toBase64(),
                content.endpoints(),
                content.joinPort(),
                content.claims(),
                content.epochs(),
                content.trusted(),
                content.relays(),
                content.leaving());
    }

    private static String page(byte[] bytes) {
        NamePage page = NamePage.parse(bytes);
        return words(page.node(), page.number(), page.sequence(), page.names());
    }

    private static String rotation(@Nullable Epoch epoch) {
        return epoch != null
                        && new Epochs(List.of(epoch, new Epoch(SECRET, null)))
                                .isSound(Nodes.CLUSTER)
                ? describe(epoch)
                : "invalid";
    }

    private static String steps(List<JoinAction> steps) {
        return describe(steps.getLast());
    }

    private static String words(@Nullable Object... values) {
        return Stream.of(values).map(WireDecoder::describe).collect(Collectors.joining(" "));
    }

    private static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case List<?> list -> list.stream().map(WireDecoder::describe).toList().toString();
            case int[] buckets -> buckets.length + " buckets, hash " + Arrays.hashCode(buckets);
            case NodeRecord record -> record(record);
            case Rotation rotation ->
                    words(rotation.number(), rotation.author().id(), rotation.evictions());
            case Epoch epoch -> words(epoch.number(), epoch.tag(), epoch.rotation());
            case Eviction it -> words(it.evicted(), it.name(), it.author().id());
            case KnownNode node -> words(node.record(), node.state(), node.incarnation());
            case GossipUpdate.Node node ->
                    words(
                            "Node",
                            node.about(),
                            node.state(),
                            node.incarnation(),
                            NodeRecord.parse(node.record()));
            case GossipUpdate.Page page -> "Page " + page(page.bytes());
            case JoinAction.Failed failed -> failed.reason().name();
            case JoinAction.News news -> words(news.epochs(), news.evictions());
            case JoinAction _, GossipDatagram _ when value instanceof Record -> components(value);
            default -> value.toString();
        };
    }

    private static String components(Object record) {
        // The samples contain type names, and GossipDatagram.Updates was called News then.
        String name = record.getClass().getSimpleName();
        StringBuilder text = new StringBuilder(name.equals("Updates") ? "News" : name);
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                text.append(' ').append(describe(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(e);
            }
        }
        return text.toString();
    }

    /// A cluster that has evicted one node since [#SECRET].
    static final class RotatedCluster implements JoinResponder.Cluster {
        @Override
        public ClusterDescriptor descriptor() {
            return new ClusterDescriptor(Nodes.CLUSTER, "sample", OverlayNetwork.DEFAULT, 2);
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return false;
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return true;
        }

        @Override
        public List<Epoch> epochs() {
            ClusterSecret next = new ClusterSecret(2, Nodes.secret(2).toBytes());
            return List.of(
                    new Epoch(
                            next,
                            Rotation.sign(next, SECRET, evictions(), RECEIVER, Nodes.CLUSTER)),
                    new Epoch(SECRET, null));
        }

        @Override
        public List<Eviction> evictions() {
            return List.of(
                    Eviction.sign(Nodes.identity(3).id(), "evicted", RECEIVER, Nodes.CLUSTER));
        }

        @Override
        public List<KnownNode> known() {
            return List.of(
                    new KnownNode(entry(RECEIVER).record, MemberState.ALIVE, 5),
                    new KnownNode(entry(Nodes.identity(4)).record, MemberState.DEAD, 6));
        }
    }
}
