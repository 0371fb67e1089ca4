// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;
import warren.linux.tun.VnetHeader;
import warren.tunnel.packet.BatchLayout;
import warren.tunnel.packet.BatchSize;
import warren.tunnel.packet.Segmenter;
import warren.wireguard.IpHeader;
import warren.wireguard.Outbox;
import warren.wireguard.PacketBatch;
import warren.wireguard.Peer;
import warren.wireguard.SealOutcome;

/// Sends for a [Crowd], like [TransmitLoop] for a device. Confined to its thread.
final class CrowdTransmit {
    private static final ValueLayout.OfInt SOURCE =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private final Crowd crowd;
    private final Tun tun;
    private final Sender sender;
    private final BatchLayout layout;
    private final Segmenter segmenter = new Segmenter();
    private final MemorySegment incoming;
    private final Outbox outbox = new Outbox();
    private final Poll poll;

    CrowdTransmit(Arena arena, Crowd crowd) {
        this.crowd = crowd;
        this.tun = crowd.tun();
        this.sender = crowd.sender(arena);
        this.layout = new BatchLayout(arena);
        layout.clear(TunnelOptions.DEFAULT_MTU);
        this.incoming =
                arena.allocate(VnetHeader.LENGTH + BatchSize.PACKET_BYTES, BatchSize.ALIGNMENT);
        this.poll = new Poll(arena, 1);
        poll.add(tun.fd(), Poll.READ);
    }

    void run() throws ErrnoException {
        while (true) {
            int got = tun.read(incoming, 0, (int) incoming.byteSize());
            if (got == 0) {
                send();
                poll.await(-1);
                continue;
            }
            boolean valid = segmenter.begin(incoming, 0, got - VnetHeader.LENGTH);
            while (valid && !segmenter.fill(layout)) {
                send();
            }
            if (layout.isWorthSending()) {
                send();
            }
        }
    }

    private void send() {
        PacketBatch batch = layout.batch;
        long now = System.nanoTime();
        for (int from = 0; from < batch.count; ) {
            Peer peer = leaving(batch, from);
            int to = from + 1;
            while (to < batch.count && leaving(batch, to) == peer) {
                to++;
            }
            if (peer.seal(batch, from, to, layout.mtu(), now, outbox) == SealOutcome.SEALED) {
                sender.add(batch, from, to, peer, now);
            }
            from = to;
        }
        sender.flush(now);
        sender.drain(outbox, layout.mtu(), now);
        layout.keep(batch.count);
    }

    private Peer leaving(PacketBatch batch, int index) {
        long at = batch.offset[index];
        boolean v4 = IpHeader.version(batch.memory, at, batch.length[index]) == 4;
        return crowd.leaving(v4 ? batch.memory.get(SOURCE, at + 12) : 0);
    }
}
