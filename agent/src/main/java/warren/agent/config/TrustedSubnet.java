// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import warren.net.IpPrefix;

/// Which subnets of the underlay may be trusted.
public final class TrustedSubnet {
    /// A wider subnet would be a whole range of private addresses rather than a LAN.
    private static final int WIDEST = 16;

    /// Has room for two nodes.
    private static final int NARROWEST = 31;

    private TrustedSubnet() {}

    /// Parses a subnet in CIDR notation, such as `10.0.0.0/24`.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public static IpPrefix parse(String text) {
        IpPrefix subnet = IpPrefix.parse(text);
        if (!subnet.address().isV4()) {
            throw new IllegalArgumentException(text + " is not IPv4, which VXLAN needs here");
        }
        if (subnet.length() > NARROWEST) {
            throw new IllegalArgumentException(text + " is one address, not a subnet");
        }
        if (!text.equals(subnet.toString())) {
            throw new IllegalArgumentException(
                    text + " has host bits set; the subnet would be " + subnet);
        }
        if (subnet.length() < WIDEST) {
            throw new IllegalArgumentException(text + " is wider than a /" + WIDEST);
        }
        return subnet;
    }
}
