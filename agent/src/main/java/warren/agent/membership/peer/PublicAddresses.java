// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.List;
import java.util.stream.Stream;
import warren.cluster.node.HostPort;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Distinguishes public addresses from those that only work on a private network.
public final class PublicAddresses {
    private static final List<IpPrefix> PRIVATE =
            Stream.of(
                            "10.0.0.0/8",
                            "100.64.0.0/10",
                            "127.0.0.0/8",
                            "169.254.0.0/16",
                            "172.16.0.0/12",
                            "192.168.0.0/16",
                            "::1/128",
                            "fc00::/7",
                            "fe80::/9")
                    .map(IpPrefix::parse)
                    .toList();

    private PublicAddresses() {}

    /// A DNS name counts as public.
    public static boolean isPublic(HostPort endpoint) {
        return !endpoint.isLiteral() || isPublic(endpoint.address());
    }

    public static boolean isPublic(IpAddress address) {
        return PRIVATE.stream().noneMatch(it -> it.contains(address));
    }
}
