// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.lang.foreign.Arena;
import warren.linux.Fd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;

/// Waits until a full socket is writable. It allocates, which is fine here: this happens only if
/// the network card is slower than we are, and then waiting costs more.
final class WriteWait {
    /// A queue that does not move for this long is stuck. Its datagrams are dropped, as a full
    /// queue in the kernel would do.
    private static final int MILLIS = 100;

    /// @return whether the socket can be written to
    boolean until(Fd fd) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            Poll poll = new Poll(arena, 1);
            int slot = poll.add(fd, Poll.WRITE);
            return poll.await(MILLIS) > 0 && poll.writable(slot);
        }
    }
}
