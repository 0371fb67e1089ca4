// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// The statement that a node is no longer a member, signed by the member that decided it.
/// Immutable.
///
/// ```
/// evicted node's id (10) | length (1) | name | author's identity (32) | signature (64)
/// ```
///
/// A node that merges two chains with a new secret copies the evictions of both. Each eviction
/// keeps its author's signature, so the merging node does not have to vouch for other members'
/// decisions. [#read] does not check the signature; [#isSignedFor] does.
public final class Eviction {
    static final int MAX_LENGTH =
            NodeId.LENGTH
                    + 1
                    + NodeContent.MAX_NAME_LENGTH
                    + IdentityKey.LENGTH
                    + IdentityKey.SIGNATURE_LENGTH;

    private static final byte[] SIGNED = "warren eviction 1\0".getBytes(US_ASCII);

    private final NodeId evicted;
    private final String name;
    private final IdentityKey author;
    private final byte[] signature;

    private Eviction(NodeId evicted, String name, IdentityKey author, byte[] signature) {
        this.evicted = evicted;
        this.name = name;
        this.author = author;
        this.signature = signature;
    }

    /// @param name the node's name, for display
    public static Eviction sign(NodeId evicted, String name, Identity author, ClusterId cluster) {
        byte[] signature = author.sign(signed(evicted, name, author.key(), cluster));
        return new Eviction(evicted, name, author.key(), signature);
    }

    /// Fails `in` if there is no valid eviction.
    public static Eviction read(WireReader in) {
        NodeId evicted = in.id();
        String name = new String(in.take(in.u8()), US_ASCII);
        if (!NodeContent.isName(name)) {
            in.fail();
        }
        byte[] author = Arrays.copyOf(in.take(IdentityKey.LENGTH), IdentityKey.LENGTH);
        byte[] signature = in.take(IdentityKey.SIGNATURE_LENGTH);
        return new Eviction(evicted, name, new IdentityKey(author), signature);
    }

    public void write(WireWriter out) {
        writeBody(out, evicted, name, author);
        out.put(signature);
    }

    /// Verifies the author's signature, which takes half a millisecond.
    boolean isSignedFor(ClusterId cluster) {
        return author.verify(signed(evicted, name, author, cluster), signature);
    }

    public NodeId evicted() {
        return evicted;
    }

    public String name() {
        return name;
    }

    public IdentityKey author() {
        return author;
    }

    private static byte[] signed(
            NodeId evicted, String name, IdentityKey author, ClusterId cluster) {
        WireWriter out = new WireWriter().put(SIGNED).put(cluster.toBytes());
        writeBody(out, evicted, name, author);
        return out.toBytes();
    }

    private static void writeBody(WireWriter out, NodeId evicted, String name, IdentityKey author) {
        byte[] text = name.getBytes(US_ASCII);
        out.put(evicted).u8(text.length).put(text).put(author.toBytes());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Eviction it
                && evicted.equals(it.evicted)
                && Arrays.equals(signature, it.signature);
    }

    @Override
    public int hashCode() {
        return evicted.hashCode();
    }

    @Override
    public String toString() {
        return "Eviction(" + name + " by " + author.id() + ")";
    }
}
