// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import warren.net.Endpoint;
import warren.paths.ProbeOutbox;

/// A UDP socket on the underlay for path probes. Its datagrams are never fragmented. On the wire
/// they travel between the tunnels' ports: the nftables ruleset rewrites the ports on both hosts.
/// Only one thread may send, and not after [#close].
public interface ProbeSocket extends ProbeOutbox, Closeable {
    /// Handles received datagrams, and may keep the array. Called on any thread.
    interface Receiver {
        /// @param from the sender; its `source` is the local address, from which to answer
        void onDatagram(Endpoint from, byte[] payload);
    }

    /// The local port, the same for IPv4 and IPv6.
    int port();

    @Override
    void close();
}
