// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;
import warren.linux.EventFd;
import warren.linux.Fd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.linux.udp.UdpPort;
import warren.net.IpAddress;

class LaneSocketTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    @Test
    void eachNewSocketSendsAtOnceAndKeepsDatagramsUntilItStartsReceiving() throws ErrnoException {
        try (Arena arena = Arena.ofConfined();
                EventFd changed = EventFd.open();
                LaneSocket socket = new LaneSocket(changed, false)) {
            ReceiveBatch in = new ReceiveBatch(arena, 1, 16, 0);
            for (int i = 0; i < 2; i++) {
                UdpPort port = UdpPort.open(0);
                socket.change(port);
                SendBatch out = new SendBatch(arena, 1);
                int slot = out.add(arena.allocate(1), 0, 1);
                out.destination(slot, 32, LOOPBACK.high(), LOOPBACK.low(), port.port());
                assertTrue(socket.send(out, true, new WriteWait()), "sent");
                assertTrue(isReadable(arena, port.v4().fd(), 10_000), "arrived");
                assertEquals(-1, socket.addTo(new Poll(arena, 1), true));
                assertEquals(0, socket.receive(in, true));

                changed.clear();
                socket.startReceiving();
                assertTrue(isReadable(arena, changed.fd(), 0), "the loop is woken");
                assertEquals(0, socket.addTo(new Poll(arena, 1), true));
                assertEquals(1, socket.receive(in, true));
            }
        }
    }

    private static boolean isReadable(Arena arena, Fd fd, int millis) throws ErrnoException {
        Poll poll = new Poll(arena, 1);
        int slot = poll.add(fd, Poll.READ);
        poll.await(millis);
        return poll.readable(slot);
    }
}
