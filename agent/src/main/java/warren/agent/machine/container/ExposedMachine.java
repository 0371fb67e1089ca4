// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.text.UserText;
import warren.net.IpAddress;

/// A machine that this node reaches, and that has a name in the overlay network. A namespace of its
/// own holds its overlay address, is attached like a container, and forwards its ports. Immutable.
///
/// @param target the machine's real address; a loopback address for this node itself
/// @param address its address in the overlay network
/// @param network the name of its network, or the subnet of an unnamed one
/// @param rule null if it has no rule of its own
public record ExposedMachine(
        String name,
        IpAddress target,
        List<Ports> ports,
        IpAddress address,
        String network,
        @Nullable AccessRule rule) {
    /// Not a name that a user can give a container, so the address stays allocated after a reboot.
    private static final String KEY = "(exposed) ";

    private static final int MAX_PORTS = 64;

    public static String key(String name) {
        return KEY + name;
    }

    public static boolean isKey(String key) {
        return key.startsWith(KEY);
    }

    /// The name under which its namespace is attached.
    public String key() {
        return key(name);
    }

    /// Where the namespace sends the packets. The host passes them on to a loopback address.
    public IpAddress nextHop() {
        return isLoopback(target) ? NodeNetwork.GATEWAY_IPV4 : target;
    }

    public static boolean isLoopback(IpAddress address) {
        return address.toInetAddress().isLoopbackAddress();
    }

    public boolean forwards(Ports wanted) {
        return ports.stream().anyMatch(wanted::overlaps);
    }

    /// As [#parsePorts] reads them.
    public String portsText() {
        return ports.stream().map(Ports::rangeText).collect(Collectors.joining(","));
    }

    /// @param text such as `445, 8000-8010, 53/udp`
    /// @throws IllegalArgumentException saying what is expected
    public static List<Ports> parsePorts(String text) {
        List<String> words =
                Stream.of(UserText.value(text).toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .filter(it -> !it.isEmpty())
                        .distinct()
                        .toList();
        if (words.isEmpty() || words.size() > MAX_PORTS) {
            throw new IllegalArgumentException("list 1 to " + MAX_PORTS + " ports or ranges");
        }
        try {
            return words.stream().map(it -> Ports.parse(":" + it)).distinct().toList();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "list ports from 1 to 65535, as in 445,8000-8010,53/udp", e);
        }
    }
}
