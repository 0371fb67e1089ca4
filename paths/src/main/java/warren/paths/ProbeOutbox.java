// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.net.Endpoint;
import warren.net.IpAddress;

/// Sends path probes on the underlay, without fragmenting them.
public interface ProbeOutbox {
    /// The hop limit (TTL) of probes that should reach the peer. It differs from the tunnel's 64:
    /// the tunnel's datagrams have the same addresses and ports, so the receiving kernel could
    /// otherwise coalesce the two (`UDP_GRO`).
    int HOPS = 63;

    /// Sends a datagram if possible.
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
}
