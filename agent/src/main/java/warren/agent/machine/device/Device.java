// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// A plain WireGuard peer with one address on one network. Immutable.
///
/// @param presharedKey random, and so independent of the cluster secret
/// @param network the name of its network, or the subnet of an unnamed one
/// @param expires null if it does not
public record Device(
        String name,
        PublicKey publicKey,
        PresharedKey presharedKey,
        IpAddress address,
        String network,
        @Nullable Instant expires) {
    /// No container's name has a space, so older versions leave these addresses allocated.
    private static final String ALLOCATION_PREFIX = "device ";

    /// One DNS label.
    public static boolean isName(String text) {
        return text.matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
    }

    /// The name under which a device's address is allocated.
    public static String allocation(String name) {
        return ALLOCATION_PREFIX + name;
    }

    public static boolean isAllocation(String key) {
        return key.startsWith(ALLOCATION_PREFIX);
    }

    /// Where the devices on a network send DNS queries: its first address, which is never assigned
    /// and so never changes.
    public static IpAddress dnsServer(IpPrefix network) {
        return network.address();
    }

    public boolean hasExpired(Instant now) {
        return expires != null && !now.isBefore(expires);
    }
}
