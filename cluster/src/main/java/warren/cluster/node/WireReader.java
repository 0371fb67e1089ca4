// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.Arrays;

/// Reads what [WireWriter] wrote, from any sender. The error is sticky: past the end, and after any
/// failure, every read returns zero and [#failed()] stays true. So a parser need check only once,
/// but it must do so before it allocates or keeps anything.
public final class WireReader {
    private final byte[] bytes;
    private final int end;
    private int at;
    private boolean failed;

    public WireReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    public WireReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    public boolean failed() {
        return failed;
    }

    public int remaining() {
        return failed ? 0 : end - at;
    }

    /// Whether everything was read without an error.
    public boolean isDone() {
        return !failed && at == end;
    }

    /// Marks the data as invalid, permanently.
    public void fail() {
        failed = true;
    }

    public int u8() {
        return has(1) ? bytes[at++] & 0xff : 0;
    }

    public int u16() {
        return (int) number(2);
    }

    public int u32() {
        return (int) number(4);
    }

    public long u64() {
        return number(8);
    }

    /// Reads what [WireWriter#varint] wrote. Fails if the number is truncated, is not in its
    /// shortest form, or has more than 63 bits.
    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if ((next & 0x80) == 0) {
                if (next == 0 && shift > 0) {
                    failed = true;
                }
                return failed ? 0 : value;
            }
        }
        failed = true;
        return 0;
    }

    /// Reads a node id of ten bytes. If fewer remain, the reader fails and the result
    /// is meaningless.
    public NodeId id() {
        int high = u16();
        return new NodeId(high, u64());
    }

    /// A copy of the next `length` bytes; empty if there are fewer.
    public byte[] take(int length) {
        if (!has(length)) {
            return new byte[0];
        }
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /// A reader of only the next `length` bytes.
    public WireReader slice(int length) {
        if (!has(length)) {
            WireReader empty = new WireReader(bytes, at, at);
            empty.failed = true;
            return empty;
        }
        at += length;
        return new WireReader(bytes, at - length, at);
    }

    private long number(int length) {
        long value = 0;
        if (has(length)) {
            for (int i = 0; i < length; i++) {
                value = (value << 8) | (bytes[at++] & 0xff);
            }
        }
        return value;
    }

    private boolean has(int length) {
        if (failed || length < 0 || length > end - at) {
            failed = true;
        }
        return !failed;
    }
}
