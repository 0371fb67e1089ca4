// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.lang.foreign.MemorySegment;

/// Packets that pass through the data path together. They are in one block of native memory, so
/// that a backend can work across packets and a loop can send them in one system call. One loop
/// fills and drains it; it is allocated once and reused.
///
/// A packet at index `i` occupies `memory[offset[i], offset[i] + length[i])`. There are sixteen
/// bytes of headroom before each offset, for the transport header, and room for padding and tag
/// after the packet. The arrays are public because this is the inner loop's data, not an
/// abstraction. A method that takes a batch does not keep it after returning.
public final class PacketBatch {
    public final MemorySegment memory;
    public final int[] offset;

    /// Bytes of payload; with the tag while sealed.
    public final int[] length;

    /// The nonce counter: set before sealing or opening.
    public final long[] counter;

    /// Set by opening: whether the tag was valid.
    public final boolean[] authentic;

    public int count;

    /// @param memory native memory that lives as long as the batch
    /// @param capacity the maximum number of packets
    public PacketBatch(MemorySegment memory, int capacity) {
        this.memory = memory;
        this.offset = new int[capacity];
        this.length = new int[capacity];
        this.counter = new long[capacity];
        this.authentic = new boolean[capacity];
    }

    public int capacity() {
        return offset.length;
    }
}
