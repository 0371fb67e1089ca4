// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.TunQueue;
import warren.linux.tun.VnetHeader;
import warren.tunnel.packet.BatchLayout;
import warren.tunnel.packet.BatchSize;
import warren.tunnel.packet.Segmenter;
import warren.wireguard.Outbox;
import warren.wireguard.PacketBatch;
import warren.wireguard.Peer;
import warren.wireguard.SealOutcome;
import warren.wireguard.WireguardInterface;

/// Reads IP packets from the TUN device, segments super-packets, seals them for their peers and
/// sends them. Drains without blocking, then waits in `poll`. One platform thread per lane;
/// allocates nothing in the steady state.
final class TransmitLoop {
    private final TunQueue queue;
    private final WireguardInterface tunnel;
    private final InterfaceControl control;
    private final TunLink link;
    private final Shutdown shutdown;
    private final LongSupplier nanoClock;

    // Owned by the loop.
    private final Sender sender;
    private final BatchLayout layout;
    private final Segmenter segmenter = new Segmenter();
    private final PeerRuns runs = new PeerRuns(BatchSize.SEND_PACKETS);
    private final MemorySegment incoming;

    /// The read offset: 0 if the tunnel supplies a [VnetHeader], else just after an empty one.
    private final int readAt;

    private final Outbox outbox;
    private final Poll poll;

    /// @param arena lives as long as the loop
    /// @param lane the loop's own
    TransmitLoop(Arena arena, TunnelParts parts, Lane lane) {
        this.queue = lane.queue();
        this.tunnel = parts.tunnel();
        this.control = parts.control();
        this.link = parts.link();
        this.shutdown = parts.shutdown();
        this.nanoClock = parts.nanoClock();
        this.sender = new Sender(arena, lane.socket(), parts.sendErrors(), parts.offloads().gso());
        this.layout = new BatchLayout(arena);
        this.incoming =
                arena.allocate(VnetHeader.LENGTH + BatchSize.PACKET_BYTES, BatchSize.ALIGNMENT);
        this.readAt = queue.hasHeader() ? 0 : VnetHeader.LENGTH;
        this.outbox = new Outbox(lane.number());
        this.poll = new Poll(arena, 2);
        poll.add(queue.fd(), Poll.READ);
        poll.add(lane.wakeTransmit().fd(), Poll.READ);
    }

    void run() throws ErrnoException {
        while (!shutdown.isDue()) {
            if (!forward()) {
                poll.await(-1);
            }
        }
    }

    /// Reads waiting packets, up to one batch, and sends them. If more are waiting, packets that do
    /// not fill a message stay for the next batch.
    ///
    /// @return whether more packets may be waiting
    boolean forward() throws ErrnoException {
        int mtu = link.mtu();
        if (mtu != layout.mtu()) {
            send(false);
            layout.clear(mtu);
        }
        while (!layout.isWorthSending()) {
            int got = queue.read(incoming, readAt, (int) incoming.byteSize() - readAt);
            if (got == 0) {
                send(false);
                return false;
            }
            boolean valid = segmenter.begin(incoming, 0, readAt + got - VnetHeader.LENGTH);
            while (valid && !segmenter.fill(layout)) {
                send(true);
            }
        }
        send(true);
        return true;
    }

    /// @param more whether to keep packets that do not fill a message
    private void send(boolean more) {
        int count = layout.batch.count;
        if (count > 0) {
            long now = nanoClock.getAsLong();
            int sent = seal(more && sender.isSegmenting(), now);
            sender.flush(now);
            sender.drain(outbox, layout.mtu(), now);
            layout.keep(sent);
        }
    }

    /// Seals each peer's packets and sends them.
    ///
    /// @param more whether to keep the packets that do not fill the last message
    /// @return the first packet kept
    private int seal(boolean more, long nowNanos) {
        PacketBatch batch = layout.batch;
        runs.gather(tunnel, batch);
        int from = 0;
        int end = 0;
        while (end < batch.count) {
            Peer peer = runs.peer(from);
            end = runs.end(batch, from);
            boolean leaving = more && end == batch.count && peer != null && runs.areInOrder();
            int to = leaving ? layout.unfilled(from) : end;
            seal(peer, from, to, nowNanos);
            from = to;
        }
        return from;
    }

    private void seal(@Nullable Peer peer, int from, int to, long nowNanos) {
        if (peer == null || from == to) {
            return;
        }
        PacketBatch batch = layout.batch;
        SealOutcome outcome = peer.seal(batch, from, to, layout.mtu(), nowNanos, outbox);
        if (outcome == SealOutcome.DOWN) {
            // A packet proves that the interface is up, even if the kernel's message has not
            // arrived yet.
            control.followInterface();
            outcome = peer.seal(batch, from, to, layout.mtu(), nowNanos, outbox);
        }
        switch (outcome) {
            case SEALED -> sender.add(batch, from, to, peer, nowNanos);
            case STAGED, NO_ENDPOINT, DOWN -> {} // kept or counted by the core
        }
    }
}
