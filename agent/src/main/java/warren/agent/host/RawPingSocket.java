// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.icmp.EchoSocket;
import warren.net.IpAddress;

/// A raw ICMPv6 socket, and the thread that receives from it.
final class RawPingSocket implements PingSocket {
    private static final Logger LOG = System.getLogger(RawPingSocket.class.getName());

    /// How many pings [#answers] sends, in case some are lost by chance.
    private static final int PINGS = 3;

    private final EchoSocket socket;
    private final EventFd closeEvent;

    private RawPingSocket(EchoSocket socket, EventFd closeEvent) {
        this.socket = socket;
        this.closeEvent = closeEvent;
    }

    static RawPingSocket open(LongConsumer onReply) throws IOException {
        EchoSocket socket = EchoSocket.open(false);
        try {
            RawPingSocket pings = new RawPingSocket(socket, EventFd.open());
            Thread.ofPlatform().name("ping-rx").daemon(true).start(() -> pings.receive(onReply));
            return pings;
        } catch (ErrnoException e) {
            socket.close();
            throw e;
        }
    }

    /// See [Host#answersPings]. Uses a socket of its own.
    static boolean answers(IpAddress to, int size, long number, Duration timeout)
            throws ErrnoException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        AtomicBoolean answered = new AtomicBoolean();
        try (EchoSocket socket = EchoSocket.open(to.isV4());
                Arena arena = Arena.ofConfined()) {
            for (int i = 0; i < PINGS; i++) {
                socket.send(to, size, number);
            }
            Poll poll = new Poll(arena, 1);
            int _ = poll.add(socket.fd(), Poll.READ);
            while (!answered.get()) {
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                if (leftMillis <= 0) {
                    return false;
                }
                int _ = poll.await((int) leftMillis);
                socket.receive(reply -> answered.set(reply == number));
            }
            return true;
        }
    }

    @Override
    public void send(IpAddress to, int size, long number) {
        try {
            socket.send(to, size, number);
        } catch (ErrnoException e) {
            LOG.log(Level.DEBUG, "ping not sent reason={0}", e.getMessage());
        }
    }

    private void receive(LongConsumer onReply) {
        try (Arena arena = Arena.ofConfined()) {
            Poll poll = new Poll(arena, 2);
            int closed = poll.add(closeEvent.fd(), Poll.READ);
            int _ = poll.add(socket.fd(), Poll.READ);
            while (!poll.readable(closed)) {
                int _ = poll.await(-1);
                socket.receive(onReply);
            }
            socket.close();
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
