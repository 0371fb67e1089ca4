// SPDX-License-Identifier: Apache-2.0
package warren.linux.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/// Datagrams received together. A slot is one message: one datagram or, with receive offload
/// ([UdpPort#receiveOffload]), several from one sender, all [#segmentSize] long except the last.
///
/// Slot `i` starts at [#offset] in [#memory] and has [#length] bytes. The information about a slot
/// is valid until the next receive. The loop may change the memory, for example to decrypt in
/// place. Confined to the receiving loop.
public final class ReceiveBatch {
    /// Payload slots start on cache lines.
    private static final int LINE = 64;

    private final MessageHeaders headers;
    private final MemorySegment memory;
    private final int stride;
    private final int headRoom;
    private final int slotLength;
    private final long[] packetInfo;
    private final int[] segmentSize;
    private int count;

    /// @param arena owned by the loop; must outlive this object
    /// @param capacity the maximum number of messages per call
    /// @param slotLength the longest message; a longer one is [#truncated]
    /// @param headRoom free bytes kept before each slot's payload
    public ReceiveBatch(Arena arena, int capacity, int slotLength, int headRoom) {
        this.headRoom = headRoom;
        this.slotLength = slotLength;
        this.stride = (headRoom + slotLength + LINE - 1) / LINE * LINE;
        this.memory = arena.allocate((long) stride * capacity, LINE);
        this.headers = new MessageHeaders(arena, capacity);
        this.packetInfo = new long[capacity];
        this.segmentSize = new int[capacity];
        for (int slot = 0; slot < capacity; slot++) {
            headers.piece(slot, memory.address() + offsetOf(slot), slotLength);
        }
        this.count = capacity; // so that the first receive prepares every slot
    }

    /// Receives waiting messages, up to the capacity, without blocking. Returns their number or
    /// `-errno`.
    int receive(int fd) {
        for (int slot = 0; slot < count; slot++) {
            headers.makeRoom(slot);
        }
        int got = headers.receive(fd);
        count = Math.max(got, 0);
        for (int slot = 0; slot < count; slot++) {
            packetInfo[slot] =
                    PacketInfo.find(
                            headers.controls(),
                            headers.controlOffset(slot),
                            headers.controlLength(slot));
            segmentSize[slot] =
                    Segmentation.find(
                            headers.controls(),
                            headers.controlOffset(slot),
                            headers.controlLength(slot));
        }
        return got;
    }

    /// The number of messages in the last receive.
    public int count() {
        return count;
    }

    /// The memory of all slots; lives as long as the arena.
    public MemorySegment memory() {
        return memory;
    }

    /// The offset of the slot's payload in [#memory].
    public int offset(int slot) {
        return (int) offsetOf(slot);
    }

    public int length(int slot) {
        return Math.min(headers.receivedLength(checked(slot)), slotLength);
    }

    /// The length of each datagram in the slot, except that the last may be shorter.
    public int segmentSize(int slot) {
        int size = segmentSize[checked(slot)];
        return size == 0 ? length(slot) : size;
    }

    /// Whether the message was longer than the slot, so that the rest is lost.
    public boolean truncated(int slot) {
        return headers.truncated(checked(slot));
    }

    /// The size of the sender's address: 32 or 128.
    public int sourceBits(int slot) {
        return headers.bits(checked(slot));
    }

    public long sourceHigh(int slot) {
        return headers.high(checked(slot));
    }

    public long sourceLow(int slot) {
        return headers.low(checked(slot));
    }

    public int sourcePort(int slot) {
        return headers.port(checked(slot));
    }

    /// The interface index of a link-local sender, otherwise 0.
    public int sourceScope(int slot) {
        return headers.scope(checked(slot));
    }

    /// Whether the kernel reported the local address at which the message arrived.
    public boolean hasLocal(int slot) {
        return packetInfo[checked(slot)] != PacketInfo.NONE;
    }

    /// The local address to reply from, of the sender's family; 0 without [#hasLocal].
    public long localHigh(int slot) {
        return hasLocal(slot) ? PacketInfo.high(headers.controls(), packetInfo[slot]) : 0;
    }

    public long localLow(int slot) {
        return hasLocal(slot) ? PacketInfo.low(headers.controls(), packetInfo[slot]) : 0;
    }

    /// The index of the interface on which it arrived; 0 without [#hasLocal].
    public int localInterface(int slot) {
        return hasLocal(slot)
                ? PacketInfo.networkInterface(headers.controls(), packetInfo[slot])
                : 0;
    }

    private long offsetOf(int slot) {
        return (long) slot * stride + headRoom;
    }

    private int checked(int slot) {
        return Objects.checkIndex(slot, count);
    }
}
