// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.util.function.LongConsumer;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.icmp.EchoSocket;
import warren.net.IpAddress;

/// A raw ICMPv6 socket, and the thread that receives from it.
final class RawPingSocket implements PingSocket {
    private static final Logger LOG = System.getLogger(RawPingSocket.class.getName());

    private final EchoSocket socket;
    private final EventFd closeEvent;

    private RawPingSocket(EchoSocket socket, EventFd closeEvent) {
        this.socket = socket;
        this.closeEvent = closeEvent;
    }

    static RawPingSocket open(LongConsumer onReply) throws IOException {
        EchoSocket socket = EchoSocket.open();
        try {
            RawPingSocket pings = new RawPingSocket(socket, EventFd.open());
            Thread.ofPlatform().name("ping-rx").daemon(true).start(() -> pings.receive(onReply));
            return pings;
        } catch (ErrnoException e) {
            socket.close();
            throw e;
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
