// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.HostPortCodec;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;

/// Everything that a machine needs to become a node, as one line of text: `warren1.` and base64url.
/// It contains the cluster secret, so it is a secret itself; only `warren token` prints it.
/// Immutable, except that the owner may wipe the secret.
///
/// ```
/// cluster id (5) | epoch (4) | secret (32) | seeds (HostPortCodec) | checksum (4)
/// ```
///
/// With the cluster id, the joining node can sign its record for this cluster before it has met a
/// member.
///
/// @param cluster the cluster to join
/// @param secret its secret; the caller destroys it
/// @param seeds where members listen for joins (TCP), tried in order; 1 to [#MAX_SEEDS]
public record JoinToken(ClusterId cluster, ClusterSecret secret, List<HostPort> seeds) {
    public static final int MAX_SEEDS = 16;

    private static final String PREFIX = "warren1.";
    private static final int CHECKSUM_LENGTH = 4;
    private static final int MIN_LENGTH =
            ClusterId.LENGTH + 4 + ClusterSecret.LENGTH + CHECKSUM_LENGTH;
    private static final int MAX_TEXT = 8192; // more than sixteen names of the greatest length

    public JoinToken {
        seeds = List.copyOf(seeds);
        if (seeds.isEmpty() || seeds.size() > MAX_SEEDS) {
            throw new IllegalArgumentException("a token names 1 to 16 seeds, not " + seeds.size());
        }
    }

    /// Reads what [#encode()] wrote; ignores white space around it.
    ///
    /// @throws IllegalArgumentException saying what is wrong, without repeating any of the token
    public static JoinToken parse(String text) {
        String token = text.strip();
        if (PresetSecret.hasShape(token)) {
            throw new IllegalArgumentException(
                    "not a join token: pass a secret file with --secret-file");
        }
        if (!token.startsWith(PREFIX)) {
            throw new IllegalArgumentException(
                    token.matches("(?s)warren\\d+\\..*")
                            ? "this join token is from another version of Warren"
                            : "not a join token: a token starts with "
                                    + PREFIX
                                    + " and an invitation with warren2., warren3., warren4. or warren5.");
        }
        byte[] bytes = decode(token);
        byte[] secret = new byte[0];
        try {
            int end = bytes.length - CHECKSUM_LENGTH;
            byte[] checksum = Arrays.copyOfRange(bytes, end, bytes.length);
            if (!MessageDigest.isEqual(checksum, checksum(Arrays.copyOf(bytes, end)))) {
                throw damaged();
            }
            WireReader in = new WireReader(bytes, 0, end);
            ClusterId cluster = ClusterId.of(in.take(ClusterId.LENGTH));
            int epoch = in.u32();
            secret = in.take(ClusterSecret.LENGTH);
            List<HostPort> seeds = HostPortCodec.read(in, MAX_SEEDS);
            if (in.failed() || epoch < 1 || seeds.isEmpty()) {
                throw damaged();
            }
            return new JoinToken(cluster, new ClusterSecret(epoch, secret), seeds);
        } finally {
            Arrays.fill(secret, (byte) 0);
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /// The line that [#parse] reads. It is as secret as the cluster secret.
    public String encode() {
        byte[] raw = secret.toBytes();
        WireWriter out = new WireWriter();
        out.put(cluster.toBytes()).u32(secret.number()).put(raw);
        HostPortCodec.write(out, seeds);
        out.put(checksum(out.toBytes()));
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
        out.wipe();
        Arrays.fill(raw, (byte) 0);
        return PREFIX + text;
    }

    /// Names the cluster and the seeds, never the secret.
    @Override
    public String toString() {
        return "JoinToken(cluster " + cluster + ", seeds " + seeds + ", redacted)";
    }

    private static byte[] decode(String token) {
        byte[] bytes = {};
        if (token.length() <= MAX_TEXT) {
            try {
                bytes = Base64.getUrlDecoder().decode(token.substring(PREFIX.length()));
            } catch (IllegalArgumentException _) { // its message would repeat the token
                throw damaged();
            }
        }
        if (bytes.length < MIN_LENGTH) {
            throw damaged();
        }
        return bytes;
    }

    private static byte[] checksum(byte[] body) {
        return LabelledHash.of(CHECKSUM_LENGTH, "warren join token", body);
    }

    private static IllegalArgumentException damaged() {
        return new IllegalArgumentException("the join token is damaged or truncated");
    }
}
