// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// The limits of the tunnel's MTU.
public final class TunnelMtu {
    /// The tunnel's overhead in bytes over IPv6: 40 for IPv6, 8 for UDP and 32 for WireGuard. It is
    /// 20 less over IPv4, but a peer may change family.
    public static final int OVERHEAD = 80;

    /// Below this, Linux disables IPv6 on a link: RFC 8200 section 5.
    public static final int MIN = 1280;

    /// The largest packet whose WireGuard datagram still fits UDP over IPv6.
    public static final int MAX = 65535 - OVERHEAD;

    private TunnelMtu() {}

    /// Returns the MTU of a tunnel over a path with the given MTU. May be less than [#MIN].
    public static int over(int pathMtu) {
        return Math.clamp(pathMtu - OVERHEAD, MIN - OVERHEAD, MAX);
    }
}
