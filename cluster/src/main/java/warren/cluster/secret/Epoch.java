// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.util.Arrays;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// A secret and the signed [Rotation] that introduced it. Immutable, except that the owner may wipe
/// the secret.
///
/// @param rotation null for the first secret of a cluster, and for a secret from a join token until
///     the cluster has answered
public record Epoch(EpochSecret secret, @Nullable Rotation rotation) {
    public Epoch {
        if (rotation != null && !rotation.isOf(secret)) {
            throw new IllegalArgumentException("the rotation belongs to another secret");
        }
    }

    public int number() {
        return secret.number();
    }

    /// The number by which records and datagrams name the secret.
    public int tag() {
        return secret.tag();
    }

    /// @throws IllegalStateException on a worker
    public ClusterSecret clusterSecret() {
        if (secret instanceof ClusterSecret it) {
            return it;
        }
        throw new IllegalStateException("a worker has no cluster secret");
    }

    /// This epoch as a worker holds it. The rotation is not confidential.
    public Epoch forWorkers() {
        return new Epoch(secret.forWorkers(), rotation);
    }

    /// Writes `number (4) | secret (32) | length (2) | rotation`, and the tag (4) of a worker
    /// secret. The rotation may be empty. The caller wipes `out`.
    public void write(WireWriter out) {
        byte[] bytes = secret.toBytes();
        out.u32(number()).put(bytes);
        Arrays.fill(bytes, (byte) 0);
        byte[] statement = rotation == null ? new byte[0] : rotation.toBytes();
        out.u16(statement.length).put(statement);
        if (secret instanceof WorkerSecret) {
            out.u32(tag());
        }
    }

    /// Reads what [#write] wrote for a cluster secret; null if the input is malformed, or if the
    /// rotation belongs to another secret.
    public static @Nullable Epoch read(WireReader in) {
        return read(in, ClusterSecret::new);
    }

    /// Like [#read], for a worker secret.
    public static @Nullable Epoch readForWorker(WireReader in) {
        return read(in, (number, bytes) -> new WorkerSecret(number, in.u32(), bytes));
    }

    private static @Nullable Epoch read(
            WireReader in, BiFunction<Integer, byte[], EpochSecret> kind) {
        int number = in.u32();
        byte[] bytes = in.take(ClusterSecret.LENGTH);
        byte[] statement = in.take(in.u16());
        if (in.failed() || number < 1) {
            return null;
        }
        EpochSecret secret = kind.apply(number, bytes);
        Arrays.fill(bytes, (byte) 0);
        Rotation rotation = statement.length == 0 ? null : Rotation.parse(statement);
        boolean fits = rotation == null ? statement.length == 0 : rotation.isOf(secret);
        return fits && !in.failed() ? new Epoch(secret, rotation) : null;
    }
}
