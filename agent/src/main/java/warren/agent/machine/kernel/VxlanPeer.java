// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import warren.linux.route.MacAddress;
import warren.net.IpAddress;

/// A node that is reached through the [VxlanInterface]: a neighbour entry and its FDB entry.
/// Immutable.
///
/// @param link index of the VXLAN link
/// @param gateway of the routes to it; link-local
/// @param remote on the underlay
public record VxlanPeer(int link, IpAddress gateway, MacAddress linkAddress, IpAddress remote) {
    private static final long LINK_LOCAL = 0xfe80L << 48;

    /// @param node its address in the tunnel
    static VxlanPeer of(int link, IpAddress node, IpAddress remote) {
        return new VxlanPeer(link, gateway(node), VxlanInterface.mac(node), remote);
    }

    /// @param node its address in the tunnel
    public static IpAddress gateway(IpAddress node) {
        return IpAddress.v6(LINK_LOCAL, node.low());
    }
}
