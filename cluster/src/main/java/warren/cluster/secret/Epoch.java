// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// A secret and the signed [Rotation] that introduced it. Immutable, except that the owner may wipe
/// the secret.
///
/// @param rotation null for the first secret of a cluster, and for a secret from a join token until
///     the cluster has answered
public record Epoch(ClusterSecret secret, @Nullable Rotation rotation) {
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

    /// Writes `number (4) | secret (32) | length (2) | rotation`. The rotation may be empty. The
    /// caller wipes `out`.
    public void write(WireWriter out) {
        byte[] bytes = secret.toBytes();
        out.u32(number()).put(bytes);
        Arrays.fill(bytes, (byte) 0);
        byte[] statement = rotation == null ? new byte[0] : rotation.toBytes();
        out.u16(statement.length).put(statement);
    }

    /// Reads what [#write] wrote; null if the input is malformed, or if the rotation belongs to
    /// another secret.
    public static @Nullable Epoch read(WireReader in) {
        int number = in.u32();
        byte[] bytes = in.take(ClusterSecret.LENGTH);
        byte[] statement = in.take(in.u16());
        if (in.failed() || number < 1) {
            return null;
        }
        ClusterSecret secret = new ClusterSecret(number, bytes);
        Arrays.fill(bytes, (byte) 0);
        Rotation rotation = statement.length == 0 ? null : Rotation.parse(statement);
        boolean fits = rotation == null ? statement.length == 0 : rotation.isOf(secret);
        return fits ? new Epoch(secret, rotation) : null;
    }
}
