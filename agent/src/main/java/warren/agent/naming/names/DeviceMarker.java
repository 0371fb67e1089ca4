// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.BitSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Says which of a node's addresses belong to devices: `BITS.d.w.invalid` at a device's address,
/// where bit `n` stands for the `n`th address after it. A marker for each device would halve the
/// number of devices that gossip can carry.
final class DeviceMarker {
    private static final String SUFFIX = ".d" + NameEncoding.RESERVED;

    private DeviceMarker() {}

    static List<NamedAddress> encode(List<IpAddress> devices) {
        TreeMap<IpAddress, Long> groups = new TreeMap<>();
        for (IpAddress address : devices.stream().sorted().toList()) {
            boolean fits = !groups.isEmpty() && address.low() - groups.lastKey().low() < Long.SIZE;
            IpAddress first = fits ? groups.lastKey() : address;
            groups.merge(first, 1L << (address.low() - first.low()), (a, b) -> a | b);
        }
        return groups.entrySet().stream()
                .map(it -> new NamedAddress(Long.toHexString(it.getValue()) + SUFFIX, it.getKey()))
                .toList();
    }

    /// @param published all names of one node
    static Set<IpAddress> decode(List<NamedAddress> published) {
        Set<IpAddress> devices = new HashSet<>();
        for (NamedAddress each : published) {
            String name = each.name();
            if (name.endsWith(SUFFIX) && name.matches("[0-9a-f]{1,16}" + Pattern.quote(SUFFIX))) {
                long bits = HexFormat.fromHexDigitsToLong(name, 0, name.length() - SUFFIX.length());
                BitSet.valueOf(new long[] {bits}).stream()
                        .forEach(it -> devices.add(IpAddress.v4((int) each.address().low() + it)));
            }
        }
        return devices;
    }

    static boolean isMarker(String name) {
        return name.endsWith(SUFFIX);
    }
}
