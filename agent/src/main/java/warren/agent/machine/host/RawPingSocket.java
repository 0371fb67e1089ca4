// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.icmp.EchoSocket;
import warren.net.IpAddress;

/// A raw ICMP socket for each address family, and the thread that receives from them.
record RawPingSocket(EchoSocket ipv4, EchoSocket ipv6, EventFd closeEvent) implements PingSocket {
    private static final Logger LOG = System.getLogger(RawPingSocket.class.getName());

    /// How often a waiting ping asks for its timeout again.
    private static final int TIMEOUT_POLL_MILLIS = 100;

    static RawPingSocket open(LongConsumer onReply) throws IOException {
        EchoSocket ipv4 = EchoSocket.open(true);
        EchoSocket ipv6 = null;
        try {
            ipv6 = EchoSocket.open(false);
            RawPingSocket pings = new RawPingSocket(ipv4, ipv6, EventFd.open());
            Thread.ofPlatform().name("ping-rx").daemon(true).start(() -> pings.receive(onReply));
            return pings;
        } catch (ErrnoException e) {
            ipv4.close();
            if (ipv6 != null) {
                ipv6.close();
            }
            throw e;
        }
    }

    /// See [Host#sendPings]. Uses a socket of its own. Without `CAP_NET_RAW`, it falls back on the
    /// JDK, which tries a TCP connection. That shows no loss or size limit, but blames no healthy
    /// target.
    ///
    /// @param number identifies the first ping; the others have the following numbers
    static BitSet ping(
            IpAddress to, int count, int enough, int size, long number, Supplier<Duration> timeout)
            throws IOException {
        BitSet answered = new BitSet();
        EchoSocket socket;
        try {
            socket = EchoSocket.open(to.isV4());
        } catch (ErrnoException e) {
            LOG.log(Level.WARNING, "testing by TCP instead of ping reason={0}", e.getMessage());
            answered.set(0, enough, to.toInetAddress().isReachable((int) timeout.get().toMillis()));
            return answered;
        }
        long startNanos = System.nanoTime();
        try (socket;
                Arena arena = Arena.ofConfined()) {
            socket.forbidFragments();
            for (int i = 0; i < count; i++) {
                socket.send(to, size, number + i);
            }
            Poll poll = new Poll(arena, 1);
            int _ = poll.add(socket.fd(), Poll.READ);
            while (answered.cardinality() < enough) {
                long leftMillis =
                        timeout.get().minusNanos(System.nanoTime() - startNanos).toMillis();
                if (leftMillis <= 0) {
                    break;
                }
                int _ = poll.await((int) Math.min(leftMillis, TIMEOUT_POLL_MILLIS));
                socket.receive(
                        reply -> {
                            long index = reply - number;
                            if (index >= 0 && index < count) {
                                answered.set((int) index);
                            }
                        });
            }
            return answered;
        }
    }

    @Override
    public void send(IpAddress to, int size, long number) {
        try {
            (to.isV4() ? ipv4 : ipv6).send(to, size, number);
        } catch (ErrnoException e) {
            LOG.log(Level.DEBUG, "ping not sent reason={0}", e.getMessage());
        }
    }

    private void receive(LongConsumer onReply) {
        try (Arena arena = Arena.ofConfined()) {
            Poll poll = new Poll(arena, 3);
            int closed = poll.add(closeEvent.fd(), Poll.READ);
            int v4 = poll.add(ipv4.fd(), Poll.READ);
            int v6 = poll.add(ipv6.fd(), Poll.READ);
            while (!poll.readable(closed)) {
                int _ = poll.await(-1);
                if (poll.readable(v4)) {
                    ipv4.receive(onReply);
                }
                if (poll.readable(v6)) {
                    ipv6.receive(onReply);
                }
            }
            ipv4.close();
            ipv6.close();
            closeEvent.close();
        } catch (ErrnoException e) {
            LOG.log(Level.WARNING, "pings stopped reason={0}", e.getMessage());
        }
    }

    @Override
    public void close() {
        closeEvent.signal();
    }
}
