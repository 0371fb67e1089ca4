// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// A node's short id: the first 80 bits of the hash of its identity key, and the last 80 bits of
/// its node address. Ordered as an unsigned number. Immutable.
///
/// @param high the first 16 bits
/// @param low the last 64 bits
public record NodeId(int high, long low) implements Comparable<NodeId> {
    public static final int LENGTH = 10;

    public NodeId {
        if (high >>> 16 != 0) {
            throw new IllegalArgumentException("a node id has 80 bits");
        }
    }

    /// @param bytes ten bytes, most significant first
    public static NodeId of(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a node id has 10 bytes, not " + bytes.length);
        }
        return new WireReader(bytes).id();
    }

    /// The node that has this address; ignores the first 48 bits.
    public static NodeId of(IpAddress nodeAddress) {
        return new NodeId((int) (nodeAddress.high() & 0xffff), nodeAddress.low());
    }

    /// Reads the twenty hexadecimal digits that [#toString()] writes.
    ///
    /// @throws IllegalArgumentException with the text, if it is not a node id
    public static NodeId parse(String text) {
        if (!text.matches("[0-9a-f]{20}")) {
            throw new IllegalArgumentException(
                    "not a node id (twenty hexadecimal digits): " + text);
        }
        return of(HexFormat.of().parseHex(text));
    }

    /// Ten bytes, most significant first; a new array.
    public byte[] toBytes() {
        return new WireWriter(LENGTH).put(this).toBytes();
    }

    // Replaces the generated `equals` for speed: every update in every datagram looks up an id.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId it && low == it.low && high == it.high;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(low); // already the bits of a hash
    }

    @Override
    public int compareTo(NodeId other) {
        int byHigh = Integer.compare(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /// Twenty hexadecimal digits.
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits((short) high) + HexFormat.of().toHexDigits(low);
    }
}
