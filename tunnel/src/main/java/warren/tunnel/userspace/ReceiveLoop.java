// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.net.Endpoint;
import warren.tunnel.packet.BatchSize;
import warren.wireguard.Keypair;
import warren.wireguard.LoadEstimator;
import warren.wireguard.MessageKind;
import warren.wireguard.Outbox;
import warren.wireguard.PacketBatch;
import warren.wireguard.WireguardInterface;

/// Receives datagrams, opens them, coalesces their packets if possible, and writes those to the TUN
/// tunnel; answers handshakes. Drains without blocking, then waits in `poll`. One platform thread
/// per lane; allocates nothing in the steady state.
final class ReceiveLoop {
    /// At more handshake messages per second, senders must prove their address. One message costs
    /// about half a millisecond of this thread, so unauthenticated senders get at most a tenth of
    /// it. If a thousand peers all reconnect at once, they are served in seconds, cookies included.
    private static final int HANDSHAKES_PER_SECOND = 200;

    private static final int HANDSHAKE_BURST = 100;

    /// A message up to this size is not part of a bulk transfer, whose next message would follow at
    /// once.
    private static final int SMALL_BYTES = 2048;

    private final WireguardInterface tunnel;
    private final LaneSocket socket;
    private final TunLink link;
    private final Shutdown shutdown;
    private final EventFd wake;
    private final LongSupplier nanoClock;

    // Owned by the loop.
    private final Sender sender;
    private final ReceiveBatch received;
    private final PacketBatch batch;
    private final TunWriter writer;
    private final EndpointCache endpoints = new EndpointCache();
    private final LoadEstimator load = new LoadEstimator(HANDSHAKES_PER_SECOND, HANDSHAKE_BURST);
    private final Outbox outbox;

    // The datagrams of one session and sender gathered so far.
    private int runStart;
    private @Nullable Keypair runKeypair;
    private @Nullable Endpoint runSource;

    /// @param arena lives as long as the loop
    /// @param lane the loop's own
    ReceiveLoop(Arena arena, TunnelParts parts, Lane lane) {
        this.tunnel = parts.tunnel();
        this.socket = lane.socket();
        this.link = parts.link();
        this.shutdown = parts.shutdown();
        this.nanoClock = parts.nanoClock();
        this.wake = lane.wakeReceive();
        Offloads offloads = parts.offloads();
        this.sender = new Sender(arena, socket, parts.sendErrors(), offloads.gso());
        this.received =
                new ReceiveBatch(
                        arena,
                        offloads.gro() ? BatchSize.JOINED_MESSAGES : BatchSize.PACKETS,
                        BatchSize.DATAGRAM_BYTES + BatchSize.TAIL_ROOM,
                        BatchSize.HEAD_ROOM);
        this.batch = new PacketBatch(received.memory(), BatchSize.RECEIVE_PACKETS);
        this.writer = new TunWriter(arena, lane.queue(), batch, offloads);
        this.outbox = new Outbox(lane.number());
    }

    void run() throws ErrnoException {
        while (!shutdown.isDue()) {
            try (Arena arena = Arena.ofConfined()) {
                serve(arena);
            }
        }
    }

    /// Serves the open sockets until they change.
    private void serve(Arena arena) throws ErrnoException {
        wake.clear();
        Poll poll = new Poll(arena, 3);
        int changed = poll.add(wake.fd(), Poll.READ);
        int v4 = socket.addTo(poll, true);
        int v6 = socket.addTo(poll, false);
        while (!shutdown.isDue()) {
            poll.await(-1);
            if (poll.readable(changed)) {
                return;
            }
            boolean more4 = v4 >= 0 && poll.readable(v4);
            boolean more6 = v6 >= 0 && poll.readable(v6);
            while ((more4 || more6) && !shutdown.isDue()) {
                more4 = more4 && receive(true);
                more6 = more6 && receive(false);
            }
        }
    }

    /// @return whether more datagrams may be waiting. After a small message, calling `poll` costs
    ///     no more than trying to receive
    boolean receive(boolean ipv4) throws ErrnoException {
        int count = socket.receive(received, ipv4);
        if (count == 0) {
            return false;
        }
        boolean small = count == 1 && received.length(0) < SMALL_BYTES;
        long now = nanoClock.getAsLong();
        takeAll(count, now);
        sender.drain(outbox, link.mtu(), now);
        return !small;
    }

    private void takeAll(int count, long nowNanos) throws ErrnoException {
        batch.count = 0;
        for (int slot = 0; slot < count; slot++) {
            if (received.sourcePort(slot) != 0) { // port 0 cannot be answered: drop it
                takeMessage(slot, nowNanos);
            }
        }
        deliver(nowNanos);
    }

    private void takeMessage(int slot, long nowNanos) throws ErrnoException {
        Endpoint source = endpoints.of(received, slot);
        int length = received.truncated(slot) ? 0 : received.length(slot);
        int size = Math.max(1, received.segmentSize(slot));
        int done = 0;
        do {
            if (batch.count == batch.capacity()) {
                deliver(nowNanos);
            }
            int i = batch.count++;
            batch.offset[i] = received.offset(slot) + done;
            batch.length[i] = Math.min(size, length - done);
            take(i, source, nowNanos);
            done += size;
        } while (done < length);
    }

    private void deliver(long nowNanos) throws ErrnoException {
        endRun(batch.count, nowNanos);
        writer.flush();
        batch.count = 0;
    }

    private void take(int i, Endpoint source, long nowNanos) throws ErrnoException {
        MessageKind kind = MessageKind.of(batch.memory, batch.offset[i], batch.length[i]);
        if (kind == MessageKind.TRANSPORT) {
            Keypair keypair = tunnel.keypair(batch, i);
            if (keypair != runKeypair || !source.equals(runSource)) {
                endRun(i, nowNanos);
                runStart = i;
                runKeypair = keypair;
                runSource = source;
            }
            return;
        }
        endRun(i, nowNanos);
        boolean handshake = kind == MessageKind.INITIATION || kind == MessageKind.RESPONSE;
        boolean underLoad = handshake ? load.onHandshake(nowNanos) : load.underLoad(nowNanos);
        tunnel.receiveHandshake(batch, i, source, nowNanos, underLoad, outbox);
    }

    /// Opens the datagrams of the run, which ends before `to`; their packets wait for delivery.
    private void endRun(int to, long nowNanos) throws ErrnoException {
        Keypair keypair = runKeypair;
        Endpoint source = runSource;
        runKeypair = null;
        runSource = null;
        if (keypair == null || source == null) {
            return;
        }
        int deliverable = keypair.open(batch, runStart, to, source, nowNanos, outbox);
        for (int i = runStart; i < to && deliverable > 0; i++) {
            if (batch.length[i] > 0) {
                deliverable--;
                writer.add(i);
            }
        }
    }
}
