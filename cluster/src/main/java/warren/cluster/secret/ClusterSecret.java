// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// The secret that makes a node an admin: 32 random bytes, and a number that rises with each
/// rotation. Never printed. [#destroy()] wipes it; it is all zeros and useless afterwards.
public final class ClusterSecret implements EpochSecret {
    public static final int LENGTH = 32;

    private final int number;
    private final byte[] bytes;
    private final int tag;

    /// @param number 1 for the first secret of a cluster, one more with each rotation
    /// @param bytes 32 bytes, copied; the caller wipes its own array
    public ClusterSecret(int number, byte[] bytes) {
        if (number < 1) {
            throw new IllegalArgumentException(
                    "the number of a secret is at least 1, not " + number);
        }
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a secret has 32 bytes, not " + bytes.length);
        }
        this.number = number;
        this.bytes = bytes.clone();
        this.tag = tagOf(number, commitment());
    }

    static int tagOf(int number, byte[] commitment) {
        int hash = new WireReader(commitment).u32();
        return number == 1 || hash == 1 ? number : hash;
    }

    /// @param random a cryptographically strong generator
    public static ClusterSecret random(RandomGenerator random) {
        byte[] bytes = new byte[LENGTH];
        random.nextBytes(bytes);
        try {
            return new ClusterSecret(1, bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    @Override
    public int number() {
        return number;
    }

    /// The number by which records and datagrams name the secret. It is a hash, since two nodes may
    /// generate secrets with the same number at the same time. The first secret of a cluster cannot
    /// conflict with another, so its tag is its number.
    @Override
    public int tag() {
        return tag;
    }

    /// A hash by which a rotation names the secret: it can be checked against the secret, but does
    /// not reveal it.
    final byte[] commitment() {
        byte[] first = new WireWriter().u32(number).toBytes();
        return LabelledHash.of(32, "warren secret", first, bytes);
    }

    @Override
    public WorkerSecret forWorkers() {
        byte[] hash = LabelledHash.of(LENGTH, "warren worker secret", bytes);
        try {
            return new WorkerSecret(number, tag, hash);
        } finally {
            Arrays.fill(hash, (byte) 0);
        }
    }

    @Override
    public byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public void destroy() {
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public boolean isDestroyed() {
        int any = 0;
        for (byte b : bytes) {
            any |= b;
        }
        return any == 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterSecret secret
                && secret.number == number
                && MessageDigest.isEqual(secret.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return number;
    }

    @Override
    public String toString() {
        return "ClusterSecret(" + number + ", redacted)";
    }
}
