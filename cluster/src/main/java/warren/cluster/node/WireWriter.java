// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.Arrays;
import warren.net.IpPrefix;

/// Builds the module's binary forms, with big-endian numbers. Grows as needed. Call [#wipe()] after
/// writing secrets.
public final class WireWriter {
    private byte[] bytes;
    private int length;

    public WireWriter() {
        this(256);
    }

    /// @param expected about how many bytes there will be
    public WireWriter(int expected) {
        bytes = new byte[expected];
    }

    public WireWriter u8(int value) {
        room(1);
        bytes[length++] = (byte) value;
        return this;
    }

    public WireWriter u16(int value) {
        room(2);
        bytes[length++] = (byte) (value >>> 8);
        bytes[length++] = (byte) value;
        return this;
    }

    public WireWriter u32(int value) {
        room(4);
        for (int shift = 24; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    public WireWriter u64(long value) {
        room(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /// Writes a number of 0 to 63 bits: seven bits a byte, the least significant first.
    public WireWriter varint(long value) {
        long left = value;
        while (left >>> 7 != 0) {
            u8((int) (left & 0x7f) | 0x80);
            left >>>= 7;
        }
        return u8((int) left);
    }

    /// How many bytes [#varint] writes for a number.
    public static int varintLength(long value) {
        return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
    }

    public WireWriter put(byte[] value) {
        return put(value, 0, value.length);
    }

    /// Writes `count` bytes of `value` from `from` on.
    WireWriter put(byte[] value, int from, int count) {
        room(count);
        System.arraycopy(value, from, bytes, length, count);
        length += count;
        return this;
    }

    /// Writes everything that `other` contains.
    public WireWriter put(WireWriter other) {
        return put(other.bytes, 0, other.length);
    }

    public WireWriter put(NodeId id) {
        return u16(id.high()).u64(id.low());
    }

    /// Writes the address, and then the length in one byte.
    public WireWriter put(IpPrefix prefix) {
        return put(prefix.address().toBytes()).u8(prefix.length());
    }

    /// Writes a field: tag, length of 16 bits, value.
    public WireWriter field(int tag, byte[] value) {
        return u8(tag).u16(value.length).put(value);
    }

    public int length() {
        return length;
    }

    /// A copy of the bytes written.
    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    public void wipe() {
        Arrays.fill(bytes, (byte) 0);
        length = 0;
    }

    private void room(int more) {
        if (length + more > bytes.length) {
            byte[] old = bytes;
            bytes = Arrays.copyOf(old, Math.max(2 * old.length, length + more));
            Arrays.fill(old, (byte) 0);
        }
    }
}
