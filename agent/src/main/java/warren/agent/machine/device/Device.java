// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.control.text.ShellText;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// A plain WireGuard peer on one of its networks. Immutable.
///
/// @param presharedKey random, and so independent of the cluster secret
/// @param network the name of its network, or the subnet of an unnamed one
/// @param expires null if it does not
/// @param ownAddress the only address in the device's file, which is on its first network. The
///     gateway translates it to `address`, because phones use one source address for all routes
/// @param reach the only destinations to which it may connect; null for all on its networks
public record Device(
        String name,
        PublicKey publicKey,
        PresharedKey presharedKey,
        IpAddress address,
        String network,
        @Nullable Instant expires,
        IpAddress ownAddress,
        @Nullable AccessRule reach) {
    /// No container's name has a space, so older versions leave these addresses allocated.
    private static final String ALLOCATION_PREFIX = "device ";

    /// One DNS label.
    public static boolean isName(String text) {
        return text.matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
    }

    /// The name under which a device's own address is allocated.
    public static String allocation(String name) {
        return ALLOCATION_PREFIX + name;
    }

    /// The same for its address on a further network.
    public static String allocation(String name, String network) {
        return allocation(name) + " " + network;
    }

    /// The name under which [#address] is allocated.
    public String allocation() {
        return isFirst() ? allocation(name) : allocation(name, network);
    }

    /// Whether this is the device's first network.
    public boolean isFirst() {
        return address.equals(ownAddress);
    }

    /// The same device on a further network.
    public Device on(String otherNetwork, IpAddress otherAddress) {
        return new Device(
                name,
                publicKey,
                presharedKey,
                otherAddress,
                otherNetwork,
                expires,
                ownAddress,
                reach);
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

    /// This device on each of its networks, starting with the network of its own address.
    ///
    /// @param all the gateway's devices
    public List<Device> attachmentsIn(Collection<Device> all) {
        return all.stream()
                .filter(it -> it.ownAddress.equals(ownAddress))
                .sorted(
                        Comparator.comparing((Device it) -> !it.isFirst())
                                .thenComparing(Device::network))
                .toList();
    }

    /// The options of `warren device add` that put a device on these networks.
    public static String networkOptions(Stream<String> networks) {
        return networks.map(it -> "--network " + ShellText.quote(it))
                .collect(Collectors.joining(" "));
    }
}
