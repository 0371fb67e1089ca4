// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.cluster.probe.Probe;

/// Probe lengths that have a meaning. A probe has no field for flags, but its length is
/// authenticated, and older releases answer a request of any length.
public final class ProbeLengths {
    /// Asks the peer to check its own paths to this node. A peer that receives nothing and has
    /// nothing to send would not notice the fault, nor register with a relay.
    public static final int ALERT = Probe.LENGTH + 1;

    /// In the reply to an [#ALERT]: the tunnel is receiving data from the requesting node.
    public static final int RECEIVING = Probe.LENGTH + 2;

    /// A [DisguisedProbe] that resembles a handshake initiation.
    public static final int HANDSHAKE = 148;

    /// Tests the VXLAN port. The VXLAN and Ethernet headers add 22 bytes to a container's packet.
    public static final int VXLAN = TunnelCheck.USEFUL_SIZE + 22;

    /// A [DisguisedProbe] that resembles a data packet. WireGuard adds 32 bytes to the inner
    /// packet.
    public static final int DATA = TunnelCheck.USEFUL_SIZE + 32;

    private ProbeLengths() {}
}
