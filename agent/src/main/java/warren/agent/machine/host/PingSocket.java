// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import warren.net.IpAddress;

/// Pings addresses of both families without waiting for the replies.
public interface PingSocket extends Closeable {
    /// Sends a ping if possible. Only one thread may send, and not after [#close].
    ///
    /// @param size the length of the IP packet; 0 for the shortest possible
    /// @param number identifies the reply
    void send(IpAddress to, int size, long number);

    @Override
    void close();
}
