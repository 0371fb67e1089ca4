// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ParsedRecord.Malformed;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;
import warren.wireguard.X25519;

/// The bytes of a node record.
///
/// ```
///  0                   1                   2                   3
///  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
/// +---------------+-----------------------------------------------+
/// |  version = 2  |              identity (32 bytes) …            |
/// +---------------+-----------------------------------------------+
/// |                 agreement key (32 bytes) …                    |
/// +---------------------------------------------------------------+
/// |                 sequence number (64 bits) …                   |
/// +---------------+-------------------------------+---------------+
/// |      tag      |            length             |    value …    |  fields, tags ascending
/// +---------------+-------------------------------+---------------+
/// |                    signature (64 bytes) …                     |
/// +---------------------------------------------------------------+
/// ```
///
/// Tags are part of the protocol: append only. A reader skips unknown tags, so a new field needs no
/// new version. The version changes only if old readers would misunderstand the record.
///
/// Fields 23 to 28 are optional. A worker signs its record under the label
/// `warren worker record 1`, so version 0.3.0 rejects the record.
public final class NodeRecordCodec {
    private static final int VERSION = 2;

    private static final int INSTANCE = 1;
    private static final int NAME = 2;
    private static final int WIREGUARD_KEY = 3;
    private static final int ENDPOINTS = 5;
    private static final int JOIN_PORT = 6;
    private static final int CLAIMS = 7;
    private static final int EPOCHS = 9;
    private static final int LEAVING = 16;

    /// Tentative claims. Older nodes skip this unknown field, so they ignore tentative claims.
    private static final int TENTATIVE_CLAIMS = 20;

    private static final int TRUSTED = 21;
    private static final int RELAYS = 22;
    private static final int CAPABILITIES = 23;
    private static final int RELEASE = 24;
    private static final int NEXT_KEY = 25;
    private static final int ENTRY_POINT = 26;
    private static final int FORGET_AFTER = 27;
    private static final int LIMITS = 28;

    /// The tag, the length and the seconds (32 bits) of an ephemeral node's timeout.
    static final int FORGET_AFTER_LENGTH = 1 + 2 + 4;

    static final int AGREEMENT_KEY_LENGTH = 32;
    private static final int HEADER_LENGTH = 1 + IdentityKey.LENGTH + AGREEMENT_KEY_LENGTH + 8;
    private static final int MIN_LENGTH = HEADER_LENGTH + IdentityKey.SIGNATURE_LENGTH;

    private NodeRecordCodec() {}

    /// Encodes the header and the content fields. The caller appends any optional fields, such as
    /// [#releaseFields], and the signature.
    public static byte[] encode(NodeContent content, IdentityKey identity, PublicKey agreementKey) {
        WireWriter out = new WireWriter();
        out.u8(VERSION).put(identity.toBytes()).put(agreementKey.toBytes());
        return out.u64(content.sequence()).put(fields(content)).toBytes();
    }

    /// The length of the signed record without [#releaseFields].
    static int length(NodeContent content) {
        return MIN_LENGTH + fields(content).length + limitsField(content).length;
    }

    private static byte[] fields(NodeContent content) {
        WireWriter out = new WireWriter();
        out.field(INSTANCE, new WireWriter().u64(content.instance()).toBytes());
        out.field(NAME, content.name().getBytes(US_ASCII));
        out.field(WIREGUARD_KEY, content.wireguardKey().toBytes());
        WireWriter endpoints = new WireWriter();
        HostPortCodec.write(endpoints, content.endpoints());
        out.field(ENDPOINTS, endpoints.toBytes());
        out.field(JOIN_PORT, new WireWriter().u16(content.joinPort()).toBytes());
        out.field(CLAIMS, claims(content.claims(), false));
        WireWriter epochs = new WireWriter();
        content.epochs().forEach(epochs::u32);
        out.field(EPOCHS, epochs.toBytes());
        if (content.leaving()) {
            out.field(LEAVING, new byte[0]);
        }
        byte[] tentative = claims(content.claims(), true);
        if (tentative.length > 0) {
            out.field(TENTATIVE_CLAIMS, tentative);
        }
        if (!content.trusted().isEmpty()) {
            WireWriter trusted = new WireWriter();
            content.trusted().forEach(trusted::put);
            out.field(TRUSTED, trusted.toBytes());
        }
        if (!content.relays().isEmpty()) {
            WireWriter relays = new WireWriter();
            content.relays().forEach(relays::put);
            out.field(RELAYS, relays.toBytes());
        }
        return out.toBytes();
    }

    /// The fields that follow the result of [#encode].
    static byte[] releaseFields(Set<Capability> capabilities, @Nullable String version) {
        WireWriter out = new WireWriter();
        if (!capabilities.isEmpty()) {
            out.field(CAPABILITIES, Capability.encode(capabilities));
        }
        if (version != null) {
            out.field(RELEASE, version.getBytes(US_ASCII));
        }
        return out.toBytes();
    }

    /// The field that follows [#releaseFields] during a key rotation.
    static byte[] nextKeyField(PublicKey key) {
        return new WireWriter().field(NEXT_KEY, key.toBytes()).toBytes();
    }

    /// The field that follows [#nextKeyField] in an entry point's record.
    static byte[] entryPointField(WebSocketUrl url) {
        return new WireWriter().field(ENTRY_POINT, url.toString().getBytes(US_ASCII)).toBytes();
    }

    /// The last field of a worker's record; empty for an admin.
    public static byte[] limitsField(NodeContent content) {
        WorkerLimits limits = content.limits();
        return limits == null
                ? new byte[0]
                : new WireWriter().field(LIMITS, limits.toBytes()).toBytes();
    }

    /// The field that follows [#entryPointField] in an ephemeral node's record.
    static byte[] forgetAfterField(Duration timeout) {
        long seconds = timeout.toSeconds();
        if (seconds < 1 || seconds > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("not a timeout of an ephemeral node: " + timeout);
        }
        byte[] value = new WireWriter().u32((int) seconds).toBytes();
        return new WireWriter().field(FORGET_AFTER, value).toBytes();
    }

    static ParsedRecord parse(byte[] bytes) {
        if (bytes.length < MIN_LENGTH) {
            return Malformed.TOO_SHORT;
        }
        if (bytes.length > NodeRecord.MAX_LENGTH) {
            return Malformed.TOO_LONG;
        }
        WireReader in = new WireReader(bytes, 0, bytes.length - IdentityKey.SIGNATURE_LENGTH);
        if (in.u8() != VERSION) {
            return Malformed.UNKNOWN_VERSION;
        }
        IdentityKey identity = new IdentityKey(in.take(IdentityKey.LENGTH));
        PublicKey agreementKey = new PublicKey(in.take(AGREEMENT_KEY_LENGTH));
        Fields fields = new Fields();
        fields.sequence = in.u64();
        int last = 0;
        while (in.remaining() > 0) {
            int tag = in.u8();
            WireReader value = in.slice(in.u16());
            fields.read(tag, value);
            if (tag <= last || in.failed() || value.failed()) {
                return Malformed.BAD_FIELD;
            }
            last = tag;
        }
        NodeContent content = fields.content();
        return content == null
                ? fields.complete() ? Malformed.BAD_FIELD : Malformed.MISSING_FIELD
                : new NodeRecord(
                        bytes.clone(),
                        identity,
                        agreementKey,
                        content,
                        fields.capabilities,
                        fields.version,
                        fields.nextKey,
                        fields.entryPoint,
                        fields.forgetAfter);
    }

    private static byte[] claims(List<Claim> claims, boolean tentative) {
        WireWriter out = new WireWriter();
        for (Claim claim : claims) {
            if (claim.asked() == tentative) {
                out.put(claim.prefix()).varint(claim.lamport());
            }
        }
        return out.toBytes();
    }

    /// The fields read so far.
    private static final class Fields {
        private long sequence;
        private long instance;
        private @Nullable String name;
        private @Nullable PublicKey key;
        private List<HostPort> endpoints = List.of();
        private int joinPort;
        private final List<Claim> claims = new ArrayList<>();
        private List<Integer> epochs = List.of();
        private final List<IpPrefix> trusted = new ArrayList<>();
        private final List<NodeId> relays = new ArrayList<>();
        private boolean leaving;
        private Set<Capability> capabilities = Set.of();
        private @Nullable String version;
        private @Nullable PublicKey nextKey;
        private @Nullable WebSocketUrl entryPoint;
        private @Nullable Duration forgetAfter;
        private @Nullable WorkerLimits limits;

        void read(int tag, WireReader in) {
            switch (tag) {
                case INSTANCE -> instance = in.u64();
                case NAME -> name = name(in);
                case WIREGUARD_KEY -> key = key(in);
                case ENDPOINTS -> endpoints = HostPortCodec.read(in, NodeContent.MAX_ENDPOINTS);
                case JOIN_PORT -> joinPort = in.u16();
                case CLAIMS -> readClaims(in, false);
                case EPOCHS -> epochs = epochs(in);
                case LEAVING -> leaving = true;
                case TENTATIVE_CLAIMS -> readClaims(in, true);
                case TRUSTED -> readTrusted(in);
                case RELAYS -> {
                    while (in.remaining() > 0 && relays.size() < NodeContent.MAX_RELAYS) {
                        relays.add(in.id());
                    }
                }
                case CAPABILITIES -> capabilities = Capability.decode(in.take(in.remaining()));
                case RELEASE -> version = ReleaseVersion.decode(in.take(in.remaining()));
                case NEXT_KEY -> {
                    byte[] value = in.take(in.remaining());
                    nextKey = value.length == X25519.LENGTH ? new PublicKey(value) : null;
                }
                case ENTRY_POINT -> entryPoint = url(in);
                case FORGET_AFTER -> forgetAfter = timeout(in);
                case LIMITS -> {
                    limits = WorkerLimits.parse(in.take(in.remaining()));
                    if (limits == null) {
                        in.fail(); // otherwise the node would count as an admin
                    }
                }
                default -> {
                    return; // a field of a later version
                }
            }
            if (!in.isDone()) {
                in.fail();
            }
        }

        boolean complete() {
            return name != null && key != null && joinPort != 0;
        }

        @Nullable NodeContent content() {
            if (name == null || key == null || joinPort == 0 || sequence < 1) {
                return null;
            }
            return new NodeContent(
                    sequence, instance, name, key, endpoints, joinPort, claims, epochs, trusted,
                    relays, leaving, limits);
        }

        private static String name(WireReader in) {
            String name = new String(in.take(in.remaining()), US_ASCII);
            if (!NodeContent.isName(name)) {
                in.fail();
            }
            return name;
        }

        /// Reads an entry point's URL; null if this release cannot parse it. The record stays
        /// valid, because a later release may have extended the syntax.
        private static @Nullable WebSocketUrl url(WireReader in) {
            try {
                return WebSocketUrl.parse(new String(in.take(in.remaining()), US_ASCII));
            } catch (IllegalArgumentException _) {
                return null;
            }
        }

        /// Reads an ephemeral node's timeout. An invalid field leaves the node permanent, as it is
        /// for releases that do not know the field.
        private static @Nullable Duration timeout(WireReader in) {
            WireReader value = new WireReader(in.take(in.remaining()));
            int seconds = value.u32();
            return value.isDone() && seconds > 0 ? Duration.ofSeconds(seconds) : null;
        }

        private static @Nullable PublicKey key(WireReader in) {
            byte[] key = in.take(32);
            return in.failed() ? null : new PublicKey(key);
        }

        private void readClaims(WireReader in, boolean tentative) {
            while (in.remaining() > 0) {
                IpPrefix prefix = prefix(in);
                long lamport = in.varint();
                if (in.failed()
                        || prefix == null
                        || (tentative && !prefix.isSingle())
                        || lamport < 1
                        || lamport > Claim.MAX_LAMPORT) {
                    in.fail();
                    return;
                }
                claims.add(new Claim(prefix, lamport, tentative));
                if (claims.size() > NodeContent.MAX_CLAIMS) {
                    in.fail();
                }
            }
        }

        private void readTrusted(WireReader in) {
            while (in.remaining() > 0) {
                IpPrefix prefix = prefix(in);
                if (prefix == null || trusted.size() == NodeContent.MAX_TRUSTED) {
                    in.fail();
                    return;
                }
                trusted.add(prefix);
            }
        }

        /// Returns null and fails `in` unless the bytes are an IPv4 prefix in canonical form.
        private static @Nullable IpPrefix prefix(WireReader in) {
            byte[] address = in.take(4);
            int length = in.u8();
            if (in.failed() || length > 32) {
                in.fail();
                return null;
            }
            IpPrefix prefix = new IpPrefix(IpAddress.of(address), length);
            if (!Arrays.equals(prefix.address().toBytes(), address)) {
                in.fail();
                return null;
            }
            return prefix;
        }

        private static List<Integer> epochs(WireReader in) {
            List<Integer> epochs = new ArrayList<>();
            while (in.remaining() > 0 && epochs.size() < NodeContent.MAX_EPOCHS) {
                epochs.add(in.u32());
            }
            return epochs;
        }
    }
}
