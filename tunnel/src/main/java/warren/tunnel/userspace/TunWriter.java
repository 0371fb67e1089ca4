// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import warren.linux.Pieces;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.TunQueue;
import warren.tunnel.packet.BatchSize;
import warren.tunnel.packet.Coalescer;
import warren.wireguard.PacketBatch;

/// Writes decrypted packets to the host, coalesced if possible. Confined to its loop.
final class TunWriter {
    private final TunQueue queue;
    private final PacketBatch batch;
    private final Coalescer coalescer;
    private final Pieces pieces;

    /// @param arena lives as long as the loop
    /// @param batch contains the packets to write; each has free bytes for a header before it
    TunWriter(Arena arena, TunQueue queue, PacketBatch batch, Offloads offloads) {
        this.queue = queue;
        this.batch = batch;
        this.coalescer =
                new Coalescer(batch, offloads.coalesce(), offloads.coalesce() && offloads.uso());
        this.pieces = new Pieces(arena, BatchSize.JOINED_MAX + 1);
    }

    /// Adds packet `index`, which must stay in place until [#flush].
    void add(int index) throws ErrnoException {
        if (queue.hasHeader()) {
            coalescer.add(index);
        } else {
            // A packet that the host refuses is lost, as on any network.
            var _ = queue.write(batch.memory, batch.offset[index], batch.length[index]);
        }
    }

    void flush() throws ErrnoException {
        for (int item = 0; item < coalescer.items(); item++) {
            coalescer.gather(item, pieces);
            var _ = queue.write(pieces);
        }
        coalescer.clear();
    }
}
