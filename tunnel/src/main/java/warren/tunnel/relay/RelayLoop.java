// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.lang.foreign.Arena;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.linux.udp.UdpPort;
import warren.linux.udp.UdpSocket;

/// Receives datagrams and sends them on from where they lie. Datagrams that the kernel joined leave
/// as one message as far as they go to the same member. Allocates nothing in the steady state.
final class RelayLoop {
    private static final System.Logger LOG = System.getLogger(RelayLoop.class.getName());

    private static final int MESSAGES = 16;

    /// The largest payload that the kernel hands over, joined or not.
    private static final int MESSAGE_BYTES = 65535;

    /// A few milliseconds at the speed of a fast link: what does not fit is dropped.
    private static final int BUFFER_BYTES = 4 << 20;

    private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final UdpSocket v4;
    private final @Nullable UdpSocket v6;
    private final Forwarder forwarder;
    private final ReceiveBatch received;
    private final SendBatch toV4;
    private final SendBatch toV6;

    private long bytes;
    private long unknownSenders;
    private long refused;
    private long reportedNanos = System.nanoTime();

    /// @param arena lives as long as the loop
    RelayLoop(Arena arena, UdpPort port, Forwarder forwarder) throws ErrnoException {
        v4 = port.v4();
        v6 = port.v6().orElse(null);
        this.forwarder = forwarder;
        int capacity = MESSAGES * SendBatch.SEGMENTS_MAX;
        received = new ReceiveBatch(arena, MESSAGES, MESSAGE_BYTES, 0);
        toV4 = new SendBatch(arena, capacity);
        toV6 = new SendBatch(arena, capacity);
        var _ = port.receiveOffload(); // without it everything is only slower
        port.requestBuffers(BUFFER_BYTES);
    }

    /// Forwards until the file of the members is gone.
    ///
    /// @param changed signalled when the members change
    void run(MembersFile file, EventFd changed) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            Poll poll = new Poll(arena, 3);
            int wake = poll.add(changed.fd(), Poll.READ);
            int in4 = poll.add(v4.fd(), Poll.READ);
            int in6 = v6 == null ? -1 : poll.add(v6.fd(), Poll.READ);
            for (Members now = file.members(); now != null; now = file.members()) {
                forwarder.limit(now.mbit);
                poll.await(-1);
                if (poll.readable(wake)) {
                    changed.clear();
                    continue;
                }
                if (poll.readable(in4)) {
                    forward(v4, now);
                }
                if (v6 != null && poll.readable(in6)) {
                    forward(v6, now);
                }
            }
        }
    }

    private void forward(UdpSocket from, Members members) throws ErrnoException {
        int count = from.receive(received);
        long now = System.nanoTime();
        for (int slot = 0; slot < count; slot++) {
            Member sender =
                    members.withEndpoint(
                            received.sourceBits(slot),
                            received.sourceHigh(slot),
                            received.sourceLow(slot),
                            received.sourcePort(slot));
            if (sender == null || received.truncated(slot)) {
                unknownSenders++;
            } else {
                sender.heard(received, slot);
                forward(members, sender, slot, now);
            }
        }
        flush(v4, toV4);
        flush(v6, toV6);
        if (now - reportedNanos > REPORT_NANOS) {
            report(now);
        }
    }

    /// Forwards the datagrams of a slot, those in a row to one member as one message.
    private void forward(Members members, Member sender, int slot, long now) {
        int size = Math.max(1, received.segmentSize(slot));
        int end = received.offset(slot) + received.length(slot);
        int start = received.offset(slot);
        Member runTo = null;
        for (int at = start; at < end; at += size) {
            int length = Math.min(size, end - at);
            Member to = forwarder.receiver(members, sender, received.memory(), at, length, now);
            if (to != runTo || at + length - start > SendBatch.BYTES_MAX) {
                add(runTo, start, at, size);
                runTo = to;
                start = at;
            }
        }
        add(runTo, start, end, size);
    }

    private void add(@Nullable Member to, int start, int end, int size) {
        if (to == null) {
            return;
        }
        bytes += end - start;
        SendBatch batch = to.endpoint.address().isV4() ? toV4 : toV6;
        int slot = batch.add(received.memory(), start, end - start);
        to.address(batch, slot);
        if (end - start > size) {
            batch.segment(slot, size);
        }
    }

    /// Drops what the socket does not take at once, as a router would.
    private void flush(@Nullable UdpSocket socket, SendBatch batch) throws ErrnoException {
        if (batch.count() > 0 && socket != null) {
            socket.send(batch);
        }
        refused += batch.remaining();
        for (int slot = 0; slot < batch.count(); slot++) {
            refused += batch.error(slot) == 0 ? 0 : 1;
        }
        batch.clear();
    }

    private void report(long now) {
        reportedNanos = now;
        LOG.log(
                System.Logger.Level.INFO,
                "Relayed since the start: bytes={0}; dropped: unauthenticated={1}"
                        + " lost={2} limited={3} refused={4}",
                Long.toString(bytes),
                Long.toString(unknownSenders),
                Long.toString(forwarder.lost()),
                Long.toString(forwarder.limited()),
                Long.toString(refused));
    }
}
