// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// NAT types, as routers that hide a LAN behind one address on another LAN. They differ for UDP
/// over IPv4. The router silently drops unsolicited packets.
///
///     home = new Lan(1)                      internet = new Lan()
///     10.1.0.2 ──── 10.1.0.1 router 10.9.0.11 ──── 10.9.0.9
public enum Nat {
    /// One external port per internal port; admits only addresses and ports that it has sent to.
    /// The Linux default.
    PORT_RESTRICTED("", ""),

    /// The same, but the router accepts unsolicited packets. Each creates a conntrack entry, so an
    /// internal host that later sends to that source gets a different port.
    ACCEPTING("", ""),

    /// A different external port for each destination.
    SYMMETRIC("fully-random", ""),

    /// Admits any port of an address that it has sent to.
    ADDRESS_RESTRICTED("", "ip saddr . udp dport @contacted"),

    /// Admits any source.
    FULL_CONE("", "meta l4proto udp");

    /// Conntrack works per flow, so `holes` maps each external port to its internal endpoint, and
    /// `contacted` lists the addresses that the port has sent to.
    private static final String RULES =
            """
            table ip nat {
              map holes {
                type inet_service : ipv4_addr . inet_service
                flags dynamic,timeout
                timeout 5m
              }
              set contacted {
                type ipv4_addr . inet_service
                flags dynamic,timeout
                timeout 5m
              }
              chain outbound {
                type nat hook postrouting priority srcnat
                oifname "wan" masquerade OPTION
              }
              chain remember {
                type filter hook postrouting priority srcnat + 1
                oifname "wan" ct direction original meta l4proto udp update @holes { ct reply proto-dst : ct original ip saddr . ct original proto-src }
                oifname "wan" meta l4proto udp update @contacted { ip daddr . udp sport }
              }
              chain inbound {
                type nat hook prerouting priority dstnat
                LET_IN
              }
              chain unasked {
                type filter hook input priority filter
                iifname "wan" ct state new drop
              }
            }
            """;

    private final String masquerade;
    private final String inboundMatch;

    Nat(String masquerade, String inboundMatch) {
        this.masquerade = masquerade;
        this.inboundMatch = inboundMatch;
    }

    /// Creates a router between two LANs, as the gateway of the machines already on `inside`. It is
    /// closed with `inside`.
    ///
    /// @param host its number on `outside`
    public Machine between(Lan inside, Lan outside, int host) {
        Machine router = inside.gateway("nat", 1);
        outside.plug(router, "wan", host);
        String in =
                inboundMatch.isEmpty()
                        ? ""
                        : "iifname \"wan\" " + inboundMatch + " dnat ip to udp dport map @holes";
        String rules = RULES.replace("OPTION", masquerade).replace("LET_IN", in);
        router.runWithInput(rules, "nft", "-f", "-").orFail();
        if (this == ACCEPTING) {
            router.sh("nft flush chain ip nat unasked");
        }
        router.sh("sysctl -qw net.ipv4.ip_forward=1");
        return router;
    }
}
