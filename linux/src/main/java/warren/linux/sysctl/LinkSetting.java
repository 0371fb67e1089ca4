// SPDX-License-Identifier: Apache-2.0
package warren.linux.sysctl;

/// A setting that each link has, and also the pseudo links `all` and `default`. The kernel
/// describes them in `Documentation/networking/ip-sysctl.rst`.
public enum LinkSetting {
    /// Whether packets that arrived on the link may be forwarded.
    IPV4_FORWARDING("ipv4", "forwarding"),
    /// Reverse path filter: 0 off, 1 strict, 2 loose. The kernel uses the larger of the link's
    /// value and that of `all`.
    IPV4_RP_FILTER("ipv4", "rp_filter"),
    /// Whether the reverse path filter looks up the route with the packet's mark.
    IPV4_SRC_VALID_MARK("ipv4", "src_valid_mark"),
    /// Whether to drop unicast packets that arrive as a link-layer broadcast or multicast.
    IPV4_DROP_UNICAST_IN_L2_MULTICAST("ipv4", "drop_unicast_in_l2_multicast"),
    /// Whether packets on the link may have loopback addresses.
    IPV4_ROUTE_LOCALNET("ipv4", "route_localnet"),
    IPV4_SEND_REDIRECTS("ipv4", "send_redirects"),
    /// Has no meaning for the kernel; programs can use it to mark a link.
    IPV4_TAG("ipv4", "tag"),
    IPV6_DISABLE("ipv6", "disable_ipv6"),
    IPV6_FORWARDING("ipv6", "forwarding"),
    /// Forwards the link's packets even if `all` does not forward (Linux 6.17).
    IPV6_FORCE_FORWARDING("ipv6", "force_forwarding"),
    IPV6_ACCEPT_RA("ipv6", "accept_ra");

    final String protocol;
    final String file;

    LinkSetting(String protocol, String file) {
        this.protocol = protocol;
        this.file = file;
    }
}
