// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import warren.cluster.node.ClusterId;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;

/// A cluster's first secret, made before the cluster exists: 32 random bytes in base64.
///
/// The ID of such a cluster has 20 random bits, followed by a 20-bit hash of the secret and those
/// bits. The random bits keep two clusters apart if `init` runs twice with one secret, as on a
/// rebuilt host. The hash lets any member recognise the secret, even after rotations have replaced
/// it. The hash grants nothing: it only decides whether a repeated command is an error.
public final class PresetSecret {
    private static final int HASH_BITS = 20;
    private static final int TEXT_LENGTH = 44;

    /// Random bytes have fewer different values with a probability below 2^-60.
    private static final int MIN_DIFFERENT_BYTES = 14;

    private PresetSecret() {}

    /// Whether the text has the shape of a secret. [#parse] may still refuse it.
    public static boolean hasShape(String text) {
        return text.matches("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");
    }

    /// Anyone who records a join can test guesses of the secret offline, so this also refuses text
    /// and patterns that were encoded in base64.
    ///
    /// @throws IllegalArgumentException with a message that repeats none of the text
    public static ClusterSecret parse(String text) {
        if (!hasShape(text)) {
            throw new IllegalArgumentException(
                    text.length() < TEXT_LENGTH
                            ? "the secret is a passphrase or is truncated: it must be 32 random bytes in base64, which take 44 characters"
                            : "the secret is not 32 bytes in base64, which take 44 characters and end with =");
        }
        byte[] bytes = Base64.getDecoder().decode(text);
        try {
            if (isGuessable(bytes)) {
                throw new IllegalArgumentException(
                        "the secret is not random: it encodes text or a pattern");
            }
            return new ClusterSecret(1, bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    private static boolean isGuessable(byte[] bytes) {
        BitSet values = new BitSet();
        for (byte each : bytes) {
            values.set(each & 0xff);
        }
        // Random bytes are all printable, or a line feed, with a probability below 2^-45.
        int printable = values.get(' ', '~' + 1).cardinality() + (values.get('\n') ? 1 : 0);
        return values.cardinality() < MIN_DIFFERENT_BYTES || printable == values.cardinality();
    }

    public static ClusterId newCluster(ClusterSecret secret, RandomGenerator random) {
        return cluster(secret, ClusterId.random(random).bits() >>> HASH_BITS);
    }

    /// Whether the cluster was created with this secret. Wrong for one in a million other secrets.
    public static boolean hasCreated(ClusterSecret secret, ClusterId cluster) {
        return secret.number() == 1
                && cluster.equals(cluster(secret, cluster.bits() >>> HASH_BITS));
    }

    private static ClusterId cluster(ClusterSecret secret, long randomBits) {
        byte[] raw = secret.toBytes();
        byte[] salt = new WireWriter().u64(randomBits).toBytes();
        int hash =
                new WireReader(LabelledHash.of(Integer.BYTES, "warren cluster id", salt, raw))
                        .u32();
        Arrays.fill(raw, (byte) 0);
        return new ClusterId((randomBits << HASH_BITS) | (hash >>> (Integer.SIZE - HASH_BITS)));
    }
}
