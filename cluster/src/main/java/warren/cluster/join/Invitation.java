// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.HostPortCodec;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// A credential that its issuer exchanges for the cluster secret. The issuer alone tracks its
/// expiry and uses. Immutable; `docs/protocols.md` has the format.
public final class Invitation {
    /// Releases without invitations report this prefix as a token from another version.
    private static final String PREFIX = "warren2.";

    private static final int KEY_LENGTH = 32;
    private static final int CHECKSUM_LENGTH = 4;

    private final ClusterId cluster;
    private final IdentityKey issuer;
    private final InvitationId id;
    private final byte[] key;
    private final List<HostPort> seeds;

    Invitation(
            ClusterId cluster,
            IdentityKey issuer,
            InvitationId id,
            byte[] key,
            List<HostPort> seeds) {
        if (seeds.isEmpty() || seeds.size() > JoinToken.MAX_SEEDS) {
            throw new IllegalArgumentException("an invitation has 1 to 16 addresses");
        }
        this.cluster = cluster;
        this.issuer = issuer;
        this.id = id;
        this.key = key;
        this.seeds = List.copyOf(seeds);
    }

    /// @param id random, and never used again
    /// @param seeds the issuer's join addresses
    public static Invitation issue(
            ClusterId cluster, Identity issuer, InvitationId id, List<HostPort> seeds) {
        return new Invitation(cluster, issuer.key(), id, deriveKey(issuer, id), seeds);
    }

    /// Deriving the key lets the issuer authenticate a refusal after it has deleted the entry.
    static byte[] deriveKey(Identity issuer, InvitationId id) {
        byte[] seed = issuer.seed();
        try {
            return LabelledHash.of(KEY_LENGTH, "warren invitation key", seed, id.toBytes());
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /// Tells invitations, including damaged ones, from tokens.
    public static boolean hasPrefix(String text) {
        return text.strip().startsWith(PREFIX);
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
            List<HostPort> seeds = HostPortCodec.read(in, JoinToken.MAX_SEEDS);
            if (in.failed()
                    || !MessageDigest.isEqual(whole.take(CHECKSUM_LENGTH), checksum(body))) {
                throw damaged();
            }
            return new Invitation(ClusterId.of(cluster), new IdentityKey(issuer), id, key, seeds);
        } finally {
            Arrays.fill(bytes, (byte) 0);
            Arrays.fill(body, (byte) 0);
        }
    }

    /// The text for `warren join`, which is secret.
    public String encode() {
        WireWriter out = new WireWriter();
        out.put(cluster.toBytes()).put(issuer.toBytes()).put(id.toBytes()).put(key);
        HostPortCodec.write(out, seeds);
        return encode(out.toBytes());
    }

    static String encode(byte[] body) {
        byte[] bytes = new WireWriter().put(body).put(checksum(body)).toBytes();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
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
