// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import warren.agent.machine.firewall.NftScript.Hook;
import warren.tunnel.relay.RelayOptions;

/// Rules that rewrite the packets of containers.
final class NatRules {
    private NatRules() {}

    /// Masquerades egress. A container never gets the port of the tunnel or the relay: a
    /// new peer would mistake it for this node.
    ///
    /// Also masquerades connections within the overlay that DNAT redirects, as to a published port.
    /// Otherwise their replies would take the fast path, where nothing translates them back.
    static void addMasquerading(NftScript script) {
        script.add(
                Hook.SOURCE_NAT,
                """
                ct status dnat oifname @wr_inside ip saddr $overlay4 masquerade
                ct status dnat oifname @wr_inside ip6 saddr $overlay6 masquerade
                oifname @wr_inside accept
                ip saddr $overlay4 udp sport { $port, %1$d } masquerade to :32768-49151
                ip6 saddr $overlay6 udp sport { $port, %1$d } masquerade to :32768-49151
                ip saddr $overlay4 masquerade
                ip6 saddr $overlay6 masquerade
                """
                        .formatted(RelayOptions.PORT));
    }

    /// Limits new TCP connections to the route's MTU, because ICMP errors are often filtered.
    static void addMssClamping(NftScript script) {
        script.add(
                Hook.LATE_FORWARD,
                "tcp flags & (syn | rst) == syn iifname @wr_inside oifname @wr_inside"
                        + " tcp option maxseg size set rt mtu");
    }
}
