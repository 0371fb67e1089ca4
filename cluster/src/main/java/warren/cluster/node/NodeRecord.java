// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;

/// A node's signed content, together with the exact bytes that were signed. So a node that forwards
/// the record preserves fields that its release does not know. Immutable.
///
/// Parsing does not check the signature: [#isSignedFor] does. [RecordJudge] calls it before a
/// record is stored, so stored records are verified.
public final class NodeRecord implements ParsedRecord {
    /// The longest record: with its headers it fits the 1100 bytes of a gossip datagram.
    public static final int MAX_LENGTH = 1032;

    /// The oldest release that shares a cluster with this one; see [#isTooOld].
    public static final String OLDEST_VERSION = "0.3.0";

    private static final byte[] SIGNED = "warren node record 1\0".getBytes(US_ASCII);

    /// A release without workers rejects their records, instead of taking them for admins.
    private static final byte[] SIGNED_BY_WORKER = "warren worker record 1\0".getBytes(US_ASCII);

    private final byte[] bytes;
    private final IdentityKey identity;
    private final PublicKey agreementKey;
    private final NodeContent content;
    private final Set<Capability> capabilities;
    private final @Nullable String version;
    private final @Nullable PublicKey nextKey;
    private final @Nullable WebSocketUrl entryPoint;
    private final @Nullable Duration forgetAfter;
    private final int tag;

    NodeRecord(
            byte[] bytes,
            IdentityKey identity,
            PublicKey agreementKey,
            NodeContent content,
            Set<Capability> capabilities,
            @Nullable String version,
            @Nullable PublicKey nextKey,
            @Nullable WebSocketUrl entryPoint,
            @Nullable Duration forgetAfter) {
        this.bytes = bytes;
        this.identity = identity;
        this.agreementKey = agreementKey;
        this.content = content;
        this.capabilities = Set.copyOf(capabilities);
        this.version = version;
        this.nextKey = nextKey;
        this.entryPoint = entryPoint;
        this.forgetAfter = forgetAfter;
        this.tag = new WireReader(LabelledHash.of(4, "warren record tag", bytes)).u32();
    }

    /// Signs `content` for one cluster, with all capabilities of this release.
    ///
    /// @throws IllegalArgumentException if the record would be longer than [#MAX_LENGTH]
    public static NodeRecord sign(NodeContent content, Identity identity, ClusterId cluster) {
        return sign(content, EnumSet.allOf(Capability.class), identity, cluster);
    }

    /// Signs `content` with these capabilities. If the record would be too long, the release
    /// version is omitted first, and then the capabilities, so that the node still starts after
    /// an upgrade.
    public static NodeRecord sign(
            NodeContent content,
            Set<Capability> capabilities,
            Identity identity,
            ClusterId cluster) {
        return sign(
                content, capabilities, ReleaseVersion.CURRENT, null, null, null, identity, cluster);
    }

    /// Signs `content` together with the node's next WireGuard key, its entry point URL and its
    /// timeout as an ephemeral node. If the record would be too long, the URL is omitted first,
    /// then the next key, and the timeout last of all.
    public static NodeRecord signWithOptionalFields(
            NodeContent content,
            @Nullable PublicKey nextKey,
            @Nullable WebSocketUrl entryPoint,
            @Nullable Duration forgetAfter,
            Identity identity,
            ClusterId cluster) {
        return sign(
                content,
                EnumSet.allOf(Capability.class),
                ReleaseVersion.CURRENT,
                nextKey,
                RecordBudget.entryPoint(content, entryPoint),
                forgetAfter,
                identity,
                cluster);
    }

    private static NodeRecord sign(
            NodeContent content,
            Set<Capability> capabilities,
            @Nullable String version,
            @Nullable PublicKey nextKey,
            @Nullable WebSocketUrl url,
            @Nullable Duration forgetAfter,
            Identity identity,
            ClusterId cluster) {
        byte[] body =
                new WireWriter()
                        .put(
                                NodeRecordCodec.encode(
                                        content, identity.key(), identity.agreementKey()))
                        .put(NodeRecordCodec.releaseFields(capabilities, version))
                        .put(nextKey == null ? new byte[0] : NodeRecordCodec.nextKeyField(nextKey))
                        .put(url == null ? new byte[0] : NodeRecordCodec.entryPointField(url))
                        .put(
                                forgetAfter == null
                                        ? new byte[0]
                                        : NodeRecordCodec.forgetAfterField(forgetAfter))
                        .put(NodeRecordCodec.limitsField(content))
                        .toBytes();
        if (body.length + IdentityKey.SIGNATURE_LENGTH > MAX_LENGTH) {
            if (nextKey != null) {
                return sign(
                        content, capabilities, version, null, null, forgetAfter, identity, cluster);
            }
            if (version != null) {
                return sign(
                        content, capabilities, null, null, null, forgetAfter, identity, cluster);
            }
            if (!capabilities.isEmpty()) {
                return sign(content, Set.of(), null, null, null, forgetAfter, identity, cluster);
            }
            if (forgetAfter != null) {
                return sign(content, Set.of(), null, null, null, null, identity, cluster);
            }
            throw new IllegalArgumentException(
                    "the node record would be too long: too many claims, or host"
                            + " names among the endpoints that are too long");
        }
        byte[] signature = identity.sign(signed(cluster, content, body));
        byte[] bytes = new WireWriter().put(body).put(signature).toBytes();
        return new NodeRecord(
                bytes,
                identity.key(),
                identity.agreementKey(),
                content,
                capabilities,
                version,
                nextKey,
                url,
                forgetAfter);
    }

    /// Reads a record without checking its signature. The bytes are copied.
    public static ParsedRecord parse(byte[] bytes) {
        return NodeRecordCodec.parse(bytes);
    }

    /// Whether the node's identity key signed this record for this cluster. Takes half
    /// a millisecond.
    public boolean isSignedFor(ClusterId cluster) {
        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        return identity.verify(
                signed(cluster, content, Arrays.copyOf(bytes, end)),
                Arrays.copyOfRange(bytes, end, bytes.length));
    }

    public IdentityKey identity() {
        return identity;
    }

    /// The X25519 public key from which other nodes derive the keys that they share with this node
    /// ([PairKeys]). It never changes.
    public PublicKey agreementKey() {
        return agreementKey;
    }

    public NodeId id() {
        return identity.id();
    }

    public NodeContent content() {
        return content;
    }

    /// A worker cannot pose as an older release, for which other nodes would make exceptions.
    public boolean supports(Capability capability) {
        return capabilities.contains(capability)
                || (isWorker() && capability.compareTo(Capability.WORKERS) <= 0);
    }

    /// Whether the node's release is too old to share a cluster with this one. A nearly full record
    /// never counts, because its node may have left out its capabilities.
    public boolean isTooOld() {
        return (capabilities.isEmpty() && !isWorker())
                ? bytes.length + RecordBudget.RESERVED_LENGTH <= MAX_LENGTH
                : !supports(Capability.CONNECTION_TESTS);
    }

    /// The node's release. Null if the record had no room for it, or the build reports none.
    public @Nullable String version() {
        return version;
    }

    /// The release of this process.
    public static String currentVersion() {
        return ReleaseVersion.CURRENT;
    }

    public WireguardKeys wireguardKeys() {
        return new WireguardKeys(content.wireguardKey(), nextKey);
    }

    /// Where the node accepts WebSocket connections; null if it is not an entry point.
    public @Nullable WebSocketUrl entryPoint() {
        return entryPoint;
    }

    /// How long the node may be unreachable before the cluster forgets it; null if the node is
    /// permanent.
    public @Nullable Duration forgetAfter() {
        return forgetAfter;
    }

    public boolean isEphemeral() {
        return forgetAfter != null;
    }

    public boolean isWorker() {
        return content.limits() != null;
    }

    /// A hash, in hexadecimal, of all that a worker may never change: its limits, its name and its
    /// timeout. Null for an admin.
    public @Nullable String workerTerms() {
        WorkerLimits limits = content.limits();
        if (limits == null) {
            return null;
        }
        byte[] fixed =
                new WireWriter()
                        .u64(forgetAfter == null ? 0 : forgetAfter.toSeconds())
                        .u8(name().length())
                        .put(name().getBytes(US_ASCII))
                        .put(limits.toBytes())
                        .toBytes();
        return HexFormat.of().formatHex(LabelledHash.of(32, "warren worker terms", fixed));
    }

    public String name() {
        return content.name();
    }

    public long sequence() {
        return content.sequence();
    }

    /// The signed bytes; a copy.
    public byte[] toBytes() {
        return bytes.clone();
    }

    public void write(WireWriter out) {
        out.put(bytes);
    }

    /// Whether `other` equals this record's encoding, byte for byte.
    public boolean isMadeOf(byte[] other) {
        return Arrays.equals(bytes, other);
    }

    /// The sequence number in bytes that may be a record; 0 if they are too short.
    public static long peekSequence(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        in.slice(1 + IdentityKey.LENGTH + NodeRecordCodec.AGREEMENT_KEY_LENGTH);
        return in.u64();
    }

    /// A short hash of the bytes, by which sync distinguishes two records with the same sequence
    /// number.
    public int tag() {
        return tag;
    }

    public int length() {
        return bytes.length;
    }

    /// Whether this record replaces `held` of the same node. The larger sequence number wins. No
    /// honest node signs two records with the same number; if there are two, the lexicographically
    /// larger encoding wins, so that all nodes agree.
    public boolean replaces(NodeRecord held) {
        int bySequence = Long.compareUnsigned(sequence(), held.sequence());
        return bySequence != 0 ? bySequence > 0 : Arrays.compareUnsigned(bytes, held.bytes) > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeRecord record
                && (bytes == record.bytes || Arrays.equals(bytes, record.bytes));
    }

    @Override
    public int hashCode() {
        return Objects.hash(identity, content.sequence());
    }

    /// Name, id and sequence number.
    @Override
    public String toString() {
        return name() + "(" + id() + " #" + sequence() + ")";
    }

    private static byte[] signed(ClusterId cluster, NodeContent content, byte[] body) {
        return new WireWriter()
                .put(content.limits() == null ? SIGNED : SIGNED_BY_WORKER)
                .put(cluster.toBytes())
                .put(body)
                .toBytes();
    }
}
