// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.ArrayList;
import java.util.List;
import warren.linux.EventFd;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;
import warren.linux.tun.TunQueue;

/// One queue of the interface and one socket of the port, for one transmit loop and one receive
/// loop. A tunnel has one lane or, see [Queues], several.
///
/// The kernel keeps the packets of a flow in one queue and the datagrams of a sender at one socket,
/// so each lane keeps their order, and no lane waits for another. Immutable.
///
/// @param number from 0; packets are sealed in the session's lane of this number
/// @param queue of packets from the host, and to it
/// @param socket of the tunnel's port
/// @param wakeTransmit signalled when the tunnel stops
/// @param wakeReceive signalled when the socket changed and when the tunnel stops
record Lane(
        int number, TunQueue queue, LaneSocket socket, EventFd wakeTransmit, EventFd wakeReceive)
        implements AutoCloseable {
    /// Creates a lane for each queue of `tun`, still without a socket.
    ///
    /// @param gro whether the kernel may coalesce received datagrams (GRO)
    static List<Lane> of(Tun tun, boolean gro) throws ErrnoException {
        List<Lane> lanes = new ArrayList<>();
        for (TunQueue queue : tun.queues()) {
            EventFd wakeReceive = EventFd.open();
            lanes.add(
                    new Lane(
                            lanes.size(),
                            queue,
                            new LaneSocket(wakeReceive, gro),
                            EventFd.open(),
                            wakeReceive));
        }
        return List.copyOf(lanes);
    }

    /// Wakes both loops, so that they see that the tunnel is stopping.
    void wake() {
        wakeTransmit.signal();
        wakeReceive.signal();
    }

    /// Call it after the loops have stopped. The queue stays open: it belongs to the interface.
    @Override
    public void close() {
        socket.close();
        wakeTransmit.close();
        wakeReceive.close();
    }
}
