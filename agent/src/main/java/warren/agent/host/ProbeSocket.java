// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.io.Closeable;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// A UDP socket on the underlay for path probes. Its datagrams are never fragmented. On the wire
/// they travel between the tunnels' ports: the nftables ruleset rewrites the ports on both hosts.
public interface ProbeSocket extends Closeable {
    /// Handles received datagrams, and may keep the array. Called on any thread.
    interface Receiver {
        /// @param from the sender; its `source` is the local address, from which to answer
        void onDatagram(Endpoint from, byte[] payload);
    }

    /// The hop limit (TTL) of probes that should reach the peer. It differs from the tunnel's 64:
    /// the tunnel's datagrams have the same addresses and ports, so the receiving kernel could
    /// otherwise coalesce the two (`UDP_GRO`).
    int HOPS = 63;

    /// The local port, the same for IPv4 and IPv6.
    int port();

    /// Sends a datagram if possible. Only one thread may send, and not after [#close].
    ///
    /// @param hops the hop limit; with a small one, the datagram expires in transit
    void send(Endpoint to, byte[] payload, int hops);

    default void send(Endpoint to, byte[] payload) {
        send(to, payload, HOPS);
    }

    /// Makes this host fragment the tunnel's larger datagrams to an IPv6 address for some minutes.
    /// The kernel does so automatically if routers report their MTU, but many do not. Over IPv4,
    /// routers fragment.
    void fragment(IpAddress to, int mtu);

    @Override
    void close();
}
