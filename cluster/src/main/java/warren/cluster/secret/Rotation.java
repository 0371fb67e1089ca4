// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// The statement that a new secret follows another, and which nodes were evicted with it. The node
/// that generated the secret signs the statement. The statement contains only a hash of the secret,
/// so it is not confidential. Immutable.
///
/// ```
/// number (4) | follows (4) | commitment (32) | author's identity (32) | evicted … | signature (64)
/// ```
///
/// `follows` is the tag of the secret that is replaced. Parsing does not check signatures;
/// [#isSignedFor] does.
public final class Rotation {
    /// The most nodes that one rotation evicts.
    public static final int MAX_EVICTED = 64;

    private static final int HEAD = 4 + 4 + 32 + IdentityKey.LENGTH;
    private static final int MAX_LENGTH =
            HEAD + MAX_EVICTED * Eviction.MAX_LENGTH + IdentityKey.SIGNATURE_LENGTH;
    private static final byte[] SIGNED = "warren rotation 3\0".getBytes(US_ASCII);

    private final byte[] bytes;
    private final int number;
    private final int follows;
    private final byte[] commitment;
    private final IdentityKey author;
    private final List<Eviction> evictions;

    private Rotation(byte[] bytes, WireReader in) {
        this.bytes = bytes;
        this.number = in.u32();
        this.follows = in.u32();
        this.commitment = in.take(32);
        this.author = new IdentityKey(in.take(IdentityKey.LENGTH));
        List<Eviction> out = new ArrayList<>();
        while (in.remaining() > 0 && out.size() < MAX_EVICTED) {
            out.add(Eviction.read(in));
        }
        this.evictions = List.copyOf(out);
    }

    /// @param follows the secret that `secret` replaces
    /// @param evictions the nodes that do not get the new secret
    public static Rotation sign(
            ClusterSecret secret,
            ClusterSecret follows,
            List<Eviction> evictions,
            Identity author,
            ClusterId cluster) {
        WireWriter body =
                new WireWriter()
                        .u32(secret.number())
                        .u32(follows.tag())
                        .put(secret.commitment())
                        .put(author.key().toBytes());
        evictions.forEach(eviction -> eviction.write(body));
        byte[] signature = author.sign(signed(cluster, body.toBytes()));
        byte[] bytes = body.put(signature).toBytes();
        return new Rotation(bytes, body(bytes));
    }

    /// Null if the bytes are invalid.
    static @Nullable Rotation parse(byte[] bytes) {
        if (bytes.length < HEAD + IdentityKey.SIGNATURE_LENGTH || bytes.length > MAX_LENGTH) {
            return null;
        }
        WireReader in = body(bytes);
        Rotation rotation = new Rotation(bytes.clone(), in);
        boolean valid = in.isDone() && rotation.number > 1;
        return valid && !rotation.evicts(rotation.author.id()) ? rotation : null;
    }

    private static WireReader body(byte[] bytes) {
        return new WireReader(bytes, 0, bytes.length - IdentityKey.SIGNATURE_LENGTH);
    }

    /// Verifies the signatures of the rotation and of its evictions. Each signature takes half
    /// a millisecond.
    boolean isSignedFor(ClusterId cluster) {
        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        return author.verify(
                        signed(cluster, Arrays.copyOf(bytes, end)),
                        Arrays.copyOfRange(bytes, end, bytes.length))
                && evictions.stream().allMatch(eviction -> eviction.isSignedFor(cluster));
    }

    /// Whether this statement names `secret`.
    boolean isOf(EpochSecret secret) {
        return secret.number() == number
                && switch (secret) {
                    case ClusterSecret it -> Arrays.equals(it.commitment(), commitment);
                    case WorkerSecret it -> it.tag() == ClusterSecret.tagOf(number, commitment);
                };
    }

    public int number() {
        return number;
    }

    /// The tag of the secret that was replaced.
    int follows() {
        return follows;
    }

    public IdentityKey author() {
        return author;
    }

    public List<Eviction> evictions() {
        return evictions;
    }

    boolean evicts(NodeId id) {
        return evictions.stream().anyMatch(eviction -> eviction.evicted().equals(id));
    }

    /// Breaks the tie between two rotations that follow the same secret, in the same way on
    /// all nodes.
    boolean isGreaterThan(Rotation other) {
        return Arrays.compareUnsigned(commitment, other.commitment) > 0;
    }

    byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Rotation rotation && Arrays.equals(bytes, rotation.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Rotation(" + Integer.toString(number) + " by " + author.id() + ")";
    }

    private static byte[] signed(ClusterId cluster, byte[] body) {
        return new WireWriter().put(SIGNED).put(cluster.toBytes()).put(body).toBytes();
    }
}
