// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;

/// Serves both directions in one thread, for machines with one or two processors. There, two
/// threads would take processor time from each other and from the programs that generate the
/// traffic. The reply to a received packet, such as an acknowledgement, goes out without a context
/// switch. The directions alternate, one batch each.
record SharedLoop(TransmitLoop transmit, ReceiveLoop receive, Shutdown shutdown, Lane lane) {

    void run() throws ErrnoException {
        while (!shutdown.isDue()) {
            try (Arena arena = Arena.ofConfined()) {
                serve(arena);
            }
        }
    }

    /// Serves the tunnel and the open sockets until they change.
    private void serve(Arena arena) throws ErrnoException {
        lane.wakeReceive().clear();
        Poll poll = new Poll(arena, 4);
        int changed = poll.add(lane.wakeReceive().fd(), Poll.READ);
        poll.add(lane.queue().fd(), Poll.READ);
        int v4 = lane.socket().addTo(poll, true);
        int v6 = lane.socket().addTo(poll, false);
        boolean more = false;
        while (!shutdown.isDue()) {
            poll.await(more ? 0 : -1);
            if (poll.readable(changed)) {
                return;
            }
            boolean in4 = v4 >= 0 && poll.readable(v4) && receive.receive(true);
            boolean in6 = v6 >= 0 && poll.readable(v6) && receive.receive(false);
            boolean out = transmit.forward(); // includes answers to the packets just received
            more = in4 || in6 || out;
        }
    }
}
