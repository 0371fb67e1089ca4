// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.WorkerSecret;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The sealed messages of a join. The sender holds the cluster secret but that does not make the
/// content trustworthy: the caller checks signatures.
///
/// Each message starts with its kind (1). PRESENT and WELCOME consist of fields, each with a tag
/// (1), a length (2) and a value.
///
/// ```
/// 1 PRESENT    1: record; 2: proof; 7: a newer record of the responder, optional
/// 2 WELCOME    1: record; 2: proof; 3: cluster ID, epoch (4), CIDR (4 + 1); 4: cluster name;
///              5: secrets with their rotations, newest first; 6: empty, if the overlay is flat;
///              8: a secret file's lifetime (4) and age (4), optional;
///              9: for a worker, instead of 5: worker secrets, each followed by its tag (4);
///              10: the ID of the worker that has forwarded the exchange, optional
/// 3 NODES      repeated: state (1), incarnation (4), length (2), record
/// 4 END
/// 5 DENIED     reason (1), argument (8); for a worker also identity (32), proof (64)
/// 6 EVICTIONS  repeated: node ID, length (1), name, author's ID
/// ```
@SuppressWarnings("ArrayRecordComponent") // messages are destructured, never compared
public sealed interface JoinMessage {
    /// From the initiator: its record, and the proof over the handshake hash.
    record Present(NodeRecord record, byte[] proof) implements JoinMessage {}

    /// From the responder, to accept the initiator: its record, the proof, and the cluster.
    ///
    /// @param epochs the secrets that the responder holds, newest first
    record Welcome(NodeRecord record, byte[] proof, ClusterDescriptor cluster, List<Epoch> epochs)
            implements JoinMessage {}

    /// One chunk of the responder's list of evictions.
    record Evictions(List<Eviction> evictions) implements JoinMessage {}

    /// One chunk of the responder's member list.
    record Nodes(List<KnownNode> nodes) implements JoinMessage {}

    /// The last message.
    record End() implements JoinMessage {}

    /// From the responder, to refuse the initiator.
    ///
    /// @param argument the sequence number to exceed, for [Denial#SEQUENCE]; else 0
    record Denied(Denial denial, long argument) implements JoinMessage {}

    /// A denial with a code from a later release.
    record UnknownDenial(int code) implements JoinMessage {}

    /// Not a valid message of this version.
    record Malformed() implements JoinMessage {}

    /// The codes are part of the protocol: append only.
    enum Denial {
        EVICTED(1, JoinFailure.EVICTED),
        FULL(2, JoinFailure.FULL),
        ADDRESS_TAKEN(3, JoinFailure.ADDRESS_TAKEN),
        BAD_PROOF(4, JoinFailure.BAD_PROOF),
        /// The cluster holds a record of the node that is at least as new as the record presented.
        SEQUENCE(5, JoinFailure.OUTRUN),
        /// The node proved an older secret, and is not already a member.
        OUTDATED(6, JoinFailure.OUTDATED);

        private final int code;
        private final JoinFailure failure;

        Denial(int code, JoinFailure failure) {
            this.code = code;
            this.failure = failure;
        }

        int code() {
            return code;
        }

        JoinFailure failure() {
            return failure;
        }

        static @Nullable Denial of(int code) {
            for (Denial denial : values()) {
                if (denial.code == code) {
                    return denial;
                }
            }
            return null;
        }
    }

    /// The overlay network in the payload of the handshake's answer.
    static byte[] network(OverlayNetwork network) {
        return new WireWriter().put(network.prefix()).toBytes();
    }

    /// Null if this version does not allow such a network.
    static @Nullable OverlayNetwork parseNetwork(byte[] payload) {
        WireReader in = new WireReader(payload);
        byte[] address = in.take(4);
        int length = in.u8();
        if (!in.isDone() || length > 32) {
            return null;
        }
        try {
            return new OverlayNetwork(new IpPrefix(IpAddress.of(address), length));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    static byte[] present(NodeRecord record, byte[] proof) {
        return new WireWriter()
                .u8(JoinLayout.MESSAGE_PRESENT)
                .field(JoinLayout.FIELD_RECORD, record.toBytes())
                .field(JoinLayout.FIELD_PROOF, proof)
                .toBytes();
    }

    /// @param epochs newest first
    static byte[] welcome(
            NodeRecord record, byte[] proof, ClusterDescriptor cluster, List<Epoch> epochs) {

        byte[] descriptor =
                new WireWriter()
                        .put(cluster.id().toBytes())
                        .u32(cluster.epoch())
                        .put(cluster.network().prefix())
                        .toBytes();
        WireWriter out =
                new WireWriter()
                        .u8(JoinLayout.MESSAGE_WELCOME)
                        .field(JoinLayout.FIELD_RECORD, record.toBytes())
                        .field(JoinLayout.FIELD_PROOF, proof)
                        .field(JoinLayout.FIELD_CLUSTER, descriptor)
                        .field(JoinLayout.FIELD_CLUSTER_NAME, cluster.name().getBytes(UTF_8));
        WireWriter chain = new WireWriter();
        epochs.forEach(epoch -> epoch.write(chain));
        byte[] secrets = chain.toBytes();
        boolean forWorker = epochs.getFirst().secret() instanceof WorkerSecret;
        out.field(forWorker ? JoinLayout.FIELD_WORKER_EPOCHS : JoinLayout.FIELD_EPOCHS, secrets);
        if (cluster.network().flat()) {
            out.field(JoinLayout.FIELD_FLAT, new byte[0]);
        }
        Arrays.fill(secrets, (byte) 0);
        chain.wipe();
        byte[] message = out.toBytes();
        out.wipe();
        return message;
    }

    /// The next message of evictions, with as many as fit.
    static byte[] evictions(Iterator<Eviction> left) {
        WireWriter out = new WireWriter(JoinLayout.MAX_FRAME).u8(JoinLayout.MESSAGE_EVICTIONS);
        while (left.hasNext() && out.length() <= JoinLayout.CHUNK) {
            left.next().write(out);
        }
        return out.toBytes();
    }

    /// The next message of nodes, with as many as fit.
    static byte[] nodes(Iterator<KnownNode> left) {
        WireWriter out = new WireWriter(JoinLayout.MAX_FRAME).u8(JoinLayout.MESSAGE_NODES);
        while (left.hasNext() && out.length() <= JoinLayout.CHUNK) {
            KnownNode node = left.next();
            byte[] record = node.record().toBytes();
            out.u8(node.state().code()).u32(node.incarnation()).u16(record.length).put(record);
        }
        return out.toBytes();
    }

    static byte[] end() {
        return new byte[] {JoinLayout.MESSAGE_END};
    }

    static byte[] denied(Denial denial, long argument) {
        return new WireWriter()
                .u8(JoinLayout.MESSAGE_DENIED)
                .u8(denial.code())
                .u64(argument)
                .toBytes();
    }

    /// What follows a DENIED message for a worker: the admin's identity and signature.
    static byte[] denialProof(byte[] denied) {
        int length = 1 + 1 + Long.BYTES;
        return Arrays.copyOfRange(denied, Math.min(length, denied.length), denied.length);
    }

    static JoinMessage parse(byte[] message) {
        WireReader in = new WireReader(message);
        return switch (in.u8()) {
            case JoinLayout.MESSAGE_PRESENT -> Fields.read(in).present();
            case JoinLayout.MESSAGE_WELCOME -> Fields.read(in).welcome();
            case JoinLayout.MESSAGE_NODES -> parseNodes(in);
            case JoinLayout.MESSAGE_END -> new End();
            case JoinLayout.MESSAGE_DENIED -> parseDenied(in);
            case JoinLayout.MESSAGE_EVICTIONS -> parseEvictions(in);
            default -> new Malformed();
        };
    }

    private static JoinMessage parseNodes(WireReader in) {
        List<KnownNode> nodes = new ArrayList<>();
        while (in.remaining() > 0) {
            MemberState state = MemberState.of(in.u8());
            int incarnation = in.u32();
            byte[] record = in.take(in.u16());
            if (in.failed()) {
                return new Malformed();
            }
            if (state != null && NodeRecord.parse(record) instanceof NodeRecord parsed) {
                nodes.add(new KnownNode(parsed, state, incarnation));
            }
        }
        return in.failed() ? new Malformed() : new Nodes(nodes);
    }

    private static JoinMessage parseEvictions(WireReader in) {
        List<Eviction> evictions = new ArrayList<>();
        while (in.remaining() > 0) {
            evictions.add(Eviction.read(in));
        }
        return in.failed() ? new Malformed() : new Evictions(evictions);
    }

    private static JoinMessage parseDenied(WireReader in) {
        int code = in.u8();
        Denial denial = Denial.of(code);
        long argument = in.u64();
        if (in.failed()) {
            return new Malformed();
        }
        return denial == null ? new UnknownDenial(code) : new Denied(denial, argument);
    }

    /// The tagged fields of a message; skips those of later versions.
    final class Fields {
        private @Nullable NodeRecord record;
        private byte @Nullable [] proof;
        private @Nullable ClusterDescriptor cluster;
        private String clusterName = "";
        private final List<Epoch> epochs = new ArrayList<>();
        private boolean flat;
        private @Nullable NodeRecord newerRecord;
        private @Nullable SecretLifetime lifetime;
        private @Nullable NodeId forwarder;
        private boolean failed;

        private Fields() {}

        static Fields read(WireReader in) {
            Fields fields = new Fields();
            while (in.remaining() > 0) {
                int tag = in.u8();
                fields.take(tag, in.slice(in.u16()));
            }
            fields.failed |= in.failed();
            return fields;
        }

        /// Appends [JoinLayout#FIELD_NEWER_RECORD] to a PRESENT message.
        static byte[] withNewerRecord(byte[] present, NodeRecord newer) {
            return new WireWriter()
                    .put(present)
                    .field(JoinLayout.FIELD_NEWER_RECORD, newer.toBytes())
                    .toBytes();
        }

        /// Null if the message is of another type.
        static @Nullable Fields ofPresent(byte[] message) {
            WireReader in = new WireReader(message);
            return in.u8() == JoinLayout.MESSAGE_PRESENT ? read(in) : null;
        }

        /// Null if the message has no valid [JoinLayout#FIELD_NEWER_RECORD].
        @Nullable NodeRecord newerRecord() {
            return newerRecord;
        }

        /// Appends a field to a WELCOME message, and wipes the original.
        static byte[] with(byte[] welcome, int tag, byte[] value) {
            WireWriter out = new WireWriter().put(welcome).field(tag, value);
            byte[] message = out.toBytes();
            out.wipe();
            Arrays.fill(welcome, (byte) 0);
            return message;
        }

        /// Null if the message has no [JoinLayout#FIELD_FORWARDER].
        @Nullable NodeId forwarder() {
            return forwarder;
        }

        /// Null if the message is of another type.
        static @Nullable Fields ofWelcome(byte[] message) {
            WireReader in = new WireReader(message);
            return in.u8() == JoinLayout.MESSAGE_WELCOME ? read(in) : null;
        }

        /// Null if the message has no valid [JoinLayout#FIELD_LIFETIME].
        @Nullable SecretLifetime lifetime() {
            return lifetime;
        }

        JoinMessage present() {
            return failed || record == null || proof == null
                    ? new Malformed()
                    : new Present(record, proof);
        }

        JoinMessage welcome() {
            if (failed || record == null || proof == null || cluster == null || epochs.isEmpty()) {
                return new Malformed();
            }
            ClusterDescriptor named =
                    new ClusterDescriptor(
                            cluster.id(), clusterName, cluster.network(), cluster.epoch());
            return new Welcome(record, proof, named.withFlatNetwork(flat), epochs);
        }

        private void take(int tag, WireReader in) {
            switch (tag) {
                case JoinLayout.FIELD_RECORD -> {
                    if (NodeRecord.parse(in.take(in.remaining())) instanceof NodeRecord parsed) {
                        record = parsed;
                    }
                }
                case JoinLayout.FIELD_NEWER_RECORD -> {
                    if (NodeRecord.parse(in.take(in.remaining())) instanceof NodeRecord parsed) {
                        newerRecord = parsed;
                    }
                }
                case JoinLayout.FIELD_LIFETIME -> lifetime = SecretLifetime.read(in);
                case JoinLayout.FIELD_PROOF -> proof = in.take(IdentityKey.SIGNATURE_LENGTH);
                case JoinLayout.FIELD_CLUSTER -> cluster = descriptor(in);
                case JoinLayout.FIELD_EPOCHS -> readEpochs(in, Epoch::read);
                case JoinLayout.FIELD_WORKER_EPOCHS -> readEpochs(in, Epoch::readForWorker);
                case JoinLayout.FIELD_FORWARDER -> forwarder = in.id();
                case JoinLayout.FIELD_FLAT -> flat = true;
                case JoinLayout.FIELD_CLUSTER_NAME ->
                        clusterName = new String(in.take(Math.min(255, in.remaining())), UTF_8);
                default -> {
                    return;
                }
            }
            failed |= in.failed();
        }

        private void readEpochs(WireReader in, Function<WireReader, @Nullable Epoch> reader) {
            while (in.remaining() > 0) {
                Epoch epoch = reader.apply(in);
                if (epoch == null || epochs.size() == Epochs.KEPT) {
                    in.fail();
                } else {
                    epochs.add(epoch);
                }
            }
        }

        private static @Nullable ClusterDescriptor descriptor(WireReader in) {
            byte[] id = in.take(ClusterId.LENGTH);
            int epoch = in.u32();
            OverlayNetwork network = parseNetwork(in.take(JoinLayout.NETWORK_LENGTH));
            return network == null
                    ? null
                    : new ClusterDescriptor(ClusterId.of(id), "", network, epoch);
        }
    }
}
