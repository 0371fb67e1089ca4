// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.packet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import warren.linux.udp.SendBatch;
import warren.wireguard.Aead;
import warren.wireguard.Keypair;
import warren.wireguard.MessageLayout;
import warren.wireguard.PacketBatch;

/// Lays packets out in a batch so that, once sealed in place, each message starts where the one
/// before it ends. A run of messages can then leave in one system call. Confined to its loop.
public final class BatchLayout {
    private static final int TAIL = BatchSize.TAIL_ROOM;
    private static final int OVERHEAD = MessageLayout.TRANSPORT_HEADER + Aead.TAG_LENGTH;

    public final PacketBatch batch;
    private int mtu;
    private int end;

    /// The end of the packets kept from the previous batch.
    private int keptEnd;

    /// @param arena lives as long as the loop
    public BatchLayout(Arena arena) {
        batch =
                new PacketBatch(
                        arena.allocate(BatchSize.SEND_BYTES, BatchSize.ALIGNMENT),
                        BatchSize.SEND_PACKETS);
    }

    /// Empties the batch and sets the MTU, which must stay the same while there are packets.
    ///
    /// @param mtu with which the packets will be sealed
    public void clear(int mtu) {
        this.mtu = mtu;
        keep(batch.count);
    }

    public int mtu() {
        return mtu;
    }

    /// Whether a packet of `length` bytes fits. Every packet fits into a batch that holds only what
    /// [#keep] kept.
    boolean has(int length) {
        long needed = (long) end + MessageLayout.TRANSPORT_HEADER + length + TAIL;
        return batch.count < batch.capacity() && needed <= batch.memory.byteSize();
    }

    /// Whether there are enough packets to send them now.
    public boolean isWorthSending() {
        return end - keptEnd >= BatchSize.SEND_AT_BYTES || batch.count == batch.capacity();
    }

    /// Reserves space for a packet of `length` bytes and returns the offset for its content.
    int place(int length) {
        int offset = end + MessageLayout.TRANSPORT_HEADER;
        batch.offset[batch.count] = offset;
        batch.length[batch.count] = length;
        batch.count++;
        end = offset + Keypair.paddedLength(length, mtu) + Aead.TAG_LENGTH;
        return offset;
    }

    /// The first packet of the last, unfilled message, which packets still to come may fill.
    /// Assumes that all packets from `run` on belong to one peer.
    public int unfilled(int run) {
        int last = batch.count - 1;
        int length = batch.length[last];
        int equal = 1;
        while (last - equal >= run && batch.length[last - equal] == length) {
            equal++;
        }
        int sealed = Keypair.paddedLength(length, mtu) + OVERHEAD;
        int maxSegments = Math.min(SendBatch.SEGMENTS_MAX, SendBatch.BYTES_MAX / sealed);
        return batch.count - (maxSegments == 0 ? 0 : equal % maxSegments);
    }

    /// Carries the packets from `from` on over to the next batch, and discards the others.
    public void keep(int from) {
        int kept = batch.count - from;
        System.arraycopy(batch.offset, from, batch.offset, 0, kept);
        System.arraycopy(batch.length, from, batch.length, 0, kept);
        batch.count = kept;
        if (kept == 0) {
            end = 0;
        } else if (end > batch.memory.byteSize() / 2) {
            moveToFront();
        }
        keptEnd = end;
    }

    private void moveToFront() {
        int start = batch.offset[0] - MessageLayout.TRANSPORT_HEADER;
        MemorySegment.copy(batch.memory, start, batch.memory, 0, end - start);
        for (int i = 0; i < batch.count; i++) {
            batch.offset[i] -= start;
        }
        end -= start;
    }
}
