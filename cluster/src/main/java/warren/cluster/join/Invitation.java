// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.HostPortCodec;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.WebSocketUrl;

/// A credential that its issuer exchanges for the cluster secret. The issuer alone tracks its
/// expiry and uses. Immutable. The text is a prefix, and these bytes in unpadded base64url:
///
/// ```
/// cluster ID (5) | issuer's identity (32) | ID (8) | key (32) | 1 to 16 seeds | checksum (4)
/// ```
///
/// An entry point's URL precedes the seeds, with a length (1). In a cluster with workers, the seeds
/// include up to six addresses of public workers and two DNS names at which the issuer has reached
/// a member, and the holder begins each connection with FORWARD. The checksum only detects copying
/// errors.
public final class Invitation {
    /// Releases without invitations report this prefix as a token from another version.
    private static final String PREFIX = "warren2.";

    /// The prefix of an entry point's invitations, which have a URL before the addresses. Releases
    /// without entry points report it as a token from another version.
    private static final String ENTRY_POINT_PREFIX = "warren3.";

    /// The prefix of an invitation whose issuer dials the holder. It has no URL.
    private static final String DIALED_PREFIX = "warren4.";

    /// The prefix of all invitations in a cluster with workers. A byte of flags follows the key.
    private static final String WORKERS_PREFIX = "warren5.";

    private static final int HAS_ENTRY_POINT = 1;
    private static final int IS_DIALED = 2;
    private static final int IS_FOR_WORKER = 4;

    /// The issuer decides the role. The text repeats it, so that a member can notice a mistake.
    public enum Kind {
        /// For an admin, in a cluster without workers.
        PLAIN,
        /// For an admin, in a cluster with workers. Releases without workers reject it, like
        /// [#WORKER].
        ADMIN,
        WORKER
    }

    private static final int KEY_LENGTH = 32;
    private static final int CHECKSUM_LENGTH = 4;

    private final ClusterId cluster;
    private final IdentityKey issuer;
    private final InvitationId id;
    private final byte[] key;
    private final List<HostPort> seeds;
    private final @Nullable WebSocketUrl entryPoint;
    private final boolean dialed;
    private final Kind kind;

    Invitation(
            ClusterId cluster,
            IdentityKey issuer,
            InvitationId id,
            byte[] key,
            List<HostPort> seeds,
            @Nullable WebSocketUrl entryPoint,
            boolean dialed,
            Kind kind) {
        if (seeds.isEmpty() || seeds.size() > JoinToken.MAX_SEEDS) {
            throw new IllegalArgumentException("an invitation has 1 to 16 addresses");
        }
        this.cluster = cluster;
        this.issuer = issuer;
        this.id = id;
        this.key = key;
        this.seeds = List.copyOf(seeds);
        this.entryPoint = entryPoint;
        this.dialed = dialed;
        this.kind = kind;
    }

    /// @param id random, and never used again
    /// @param seeds the issuer's join addresses
    public static Invitation issue(
            ClusterId cluster, Identity issuer, InvitationId id, List<HostPort> seeds) {
        return new Invitation(
                cluster, issuer.key(), id, deriveKey(issuer, id), seeds, null, false, Kind.PLAIN);
    }

    /// @param url the issuer's WebSocket URL; null if the issuer is not an entry point
    public Invitation withEntryPoint(@Nullable WebSocketUrl url) {
        return new Invitation(cluster, issuer, id, key, seeds, url, false, kind);
    }

    /// The same invitation for a holder that waits until the issuer connects to it.
    public Invitation asDialed() {
        return new Invitation(cluster, issuer, id, key, seeds, null, true, kind);
    }

    public Invitation as(Kind next) {
        return new Invitation(cluster, issuer, id, key, seeds, entryPoint, dialed, next);
    }

    public boolean isForWorker() {
        return kind == Kind.WORKER;
    }

    /// The bytes with which each connection begins, so that a worker forwards it to the issuer.
    public byte[] preface() {
        return kind != Kind.PLAIN ? ForwardedJoin.preface(issuer.id()) : new byte[0];
    }

    public boolean isDialed() {
        return dialed;
    }

    /// The frame with which an issuer begins each connection to the holder. It proves nothing, and
    /// only lets the holder skip other connections. The holder then starts an exchange as usual.
    public static byte[] greeting(InvitationId id) {
        return JoinChannel.handshakeFrame(JoinLayout.FRAME_GREETING, id.toBytes());
    }

    /// Derives an invitation's preshared key from the issuer's identity. So the issuer can still
    /// send an authenticated refusal after it has deleted its record of the invitation.
    static byte[] deriveKey(Identity issuer, InvitationId id) {
        byte[] seed = issuer.seed();
        try {
            return LabelledHash.of(KEY_LENGTH, "warren invitation key", seed, id.toBytes());
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /// Whether the text starts like an invitation rather than a join token. The rest of the text
    /// may be damaged.
    public static boolean hasPrefix(String text) {
        return Stream.of(PREFIX, ENTRY_POINT_PREFIX, DIALED_PREFIX, WORKERS_PREFIX)
                .anyMatch(text.strip()::startsWith);
    }

    /// @throws IllegalArgumentException with a message that repeats none of the text
    public static Invitation parse(String text) {
        byte[] bytes = decode(text);
        WireReader whole = new WireReader(bytes);
        byte[] body = whole.take(bytes.length - CHECKSUM_LENGTH);
        try {
            WireReader in = new WireReader(body);
            byte[] cluster = in.take(ClusterId.LENGTH);
            byte[] issuer = in.take(IdentityKey.LENGTH);
            InvitationId id = new InvitationId(in.u64());
            byte[] key = in.take(KEY_LENGTH);
            boolean withWorkers = text.strip().startsWith(WORKERS_PREFIX);
            int flags = withWorkers ? in.u8() : 0;
            boolean hasUrl =
                    (flags & HAS_ENTRY_POINT) != 0 || text.strip().startsWith(ENTRY_POINT_PREFIX);
            WebSocketUrl url = hasUrl ? url(in) : null;
            List<HostPort> seeds = HostPortCodec.read(in, JoinToken.MAX_SEEDS);
            if (in.failed()
                    || !MessageDigest.isEqual(whole.take(CHECKSUM_LENGTH), checksum(body))) {
                throw damaged();
            }
            boolean dialed = (flags & IS_DIALED) != 0 || text.strip().startsWith(DIALED_PREFIX);
            return new Invitation(
                    ClusterId.of(cluster),
                    new IdentityKey(issuer),
                    id,
                    key,
                    seeds,
                    url,
                    dialed,
                    !withWorkers
                            ? Kind.PLAIN
                            : (flags & IS_FOR_WORKER) != 0 ? Kind.WORKER : Kind.ADMIN);
        } finally {
            Arrays.fill(bytes, (byte) 0);
            Arrays.fill(body, (byte) 0);
        }
    }

    private static WebSocketUrl url(WireReader in) {
        try {
            return WebSocketUrl.parse(new String(in.take(in.u8()), US_ASCII));
        } catch (IllegalArgumentException _) {
            throw damaged();
        }
    }

    /// The text for `warren join`, which is secret.
    public String encode() {
        WireWriter out = new WireWriter();
        out.put(cluster.toBytes()).put(issuer.toBytes()).put(id.toBytes()).put(key);
        if (kind != Kind.PLAIN) {
            out.u8(
                    (entryPoint == null ? 0 : HAS_ENTRY_POINT)
                            | (dialed ? IS_DIALED : 0)
                            | (isForWorker() ? IS_FOR_WORKER : 0));
        }
        if (entryPoint != null) {
            byte[] url = entryPoint.toString().getBytes(US_ASCII);
            out.u8(url.length).put(url);
        }
        HostPortCodec.write(out, seeds);
        if (kind != Kind.PLAIN) {
            return encode(WORKERS_PREFIX, out.toBytes());
        }
        String prefix = entryPoint == null ? PREFIX : ENTRY_POINT_PREFIX;
        return encode(dialed ? DIALED_PREFIX : prefix, out.toBytes());
    }

    static String encode(String prefix, byte[] body) {
        byte[] bytes = new WireWriter().put(body).put(checksum(body)).toBytes();
        return prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    public ClusterId cluster() {
        return cluster;
    }

    public InvitationId id() {
        return id;
    }

    public List<HostPort> seeds() {
        return seeds;
    }

    /// Null unless the issuer is an entry point.
    public @Nullable WebSocketUrl entryPoint() {
        return entryPoint;
    }

    public IdentityKey issuer() {
        return issuer;
    }

    /// A copy, which the caller wipes.
    byte[] key() {
        return key.clone();
    }

    @Override
    public String toString() {
        return "Invitation(" + id + ", cluster " + cluster + ", redacted)";
    }

    private static byte[] decode(String text) {
        if (!hasPrefix(text)) {
            throw damaged();
        }
        try {
            return Base64.getUrlDecoder().decode(text.strip().substring(PREFIX.length()));
        } catch (IllegalArgumentException _) { // its message quotes the input
            throw damaged();
        }
    }

    private static byte[] checksum(byte[] body) {
        return LabelledHash.of(CHECKSUM_LENGTH, "warren invitation", body);
    }

    private static IllegalArgumentException damaged() {
        return new IllegalArgumentException("the invitation is damaged or truncated");
    }
}
