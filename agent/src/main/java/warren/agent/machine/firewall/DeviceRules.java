// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.NodeNetwork;
import warren.net.IpPrefix;

/// Confines each device to its network, whatever its `AllowedIPs` say. Without these rules, its
/// packets are dropped like any others with an overlay address on a foreign interface.
final class DeviceRules {
    static final String LINK = NftScript.quote(NodeNetwork.DEVICE_LINK);

    private DeviceRules() {}

    /// Add them before the rules that accept packets from or to Warren's interfaces.
    static void addFilters(NftScript script, NftRuleset.Devices devices) {
        String chain = "wr_from_device";
        script.set(
                "wr_devices",
                "typeof ip saddr",
                devices.all().stream().map(NftRuleset.DeviceFilter::ownAddress));
        script.add(Hook.PREROUTING, "iifname " + LINK + " goto " + chain);
        script.add(chain, "ip saddr != @wr_devices $drop");
        addExpiry(script, devices.all());

        IpPrefix isolated = devices.isolated();
        addTranslation(script, devices);
        for (IpPrefix network : networks(devices)) {
            // The default network's prefix contains the isolated ones.
            String except =
                    isolated == null || isolated.contains(network)
                            ? ""
                            : "ip saddr != %1$s ip daddr != %1$s ".formatted(isolated);
            script.add(chain, except + "ip saddr %1$s ip daddr %1$s accept".formatted(network));
        }
        script.add(chain, "$drop");
    }

    /// Gives a device's packets its address on the destination's network, and undoes that for
    /// packets to the device. This happens outside conntrack, so that all other rules see an
    /// ordinary member of that network.
    private static void addTranslation(NftScript script, NftRuleset.Devices devices) {
        List<NftRuleset.DeviceFilter> further =
                devices.all().stream().filter(it -> !it.address().equals(it.ownAddress())).toList();
        if (further.isEmpty()) {
            return;
        }
        script.add("wr_from_device", "jump wr_device_source");
        script.add(Hook.POSTROUTING, "oifname " + LINK + " jump wr_device_destination");
        IpPrefix isolated = devices.isolated();
        for (NftRuleset.DeviceFilter each : further) {
            String except =
                    isolated == null || isolated.contains(each.network())
                            ? ""
                            : " ip daddr != " + isolated;
            script.add(
                    "wr_device_source",
                    "ip saddr %s ip daddr %s%s ip saddr set %s return"
                            .formatted(each.ownAddress(), each.network(), except, each.address()));
            script.add(
                    "wr_device_destination",
                    "ip daddr %s ip daddr set %s return"
                            .formatted(each.address(), each.ownAddress()));
        }
    }

    /// The kernel enforces expiry, so that it does not depend on a running agent. Until the first
    /// device expires, a packet meets only the first rule.
    private static void addExpiry(NftScript script, List<NftRuleset.DeviceFilter> all) {
        long first = Long.MAX_VALUE;
        for (NftRuleset.DeviceFilter device : all) {
            if (device.expires() != null) {
                long seconds = device.expires().getEpochSecond();
                first = Math.min(first, seconds);
                for (String end : List.of("saddr", "daddr")) {
                    script.add(
                            "wr_expired",
                            "ip %s %s meta time >= %d $drop"
                                    .formatted(end, device.address(), seconds));
                }
            }
        }
        if (first != Long.MAX_VALUE) {
            String check = "meta time >= " + first + " jump wr_expired";
            script.add("wr_from_device", check);
            script.add(Hook.POSTROUTING, "oifname " + LINK + " " + check);
        }
    }

    private static List<IpPrefix> networks(NftRuleset.Devices devices) {
        return devices.all().stream()
                .map(NftRuleset.DeviceFilter::network)
                .distinct()
                .sorted()
                .toList();
    }
}
