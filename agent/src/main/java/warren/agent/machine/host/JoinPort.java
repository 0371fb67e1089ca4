// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;

/// A member's open join port. Thread-safe.
public interface JoinPort extends Closeable {
    /// Connects to a host that waits in [Host#awaitIssuer], and serves that connection as if the
    /// host had opened it. Blocks until the connection ends.
    ///
    /// @return whether the host has sent anything
    /// @throws IOException if the connection cannot be opened
    boolean dial(InetAddress address, int port, byte[] greeting) throws IOException;
}
