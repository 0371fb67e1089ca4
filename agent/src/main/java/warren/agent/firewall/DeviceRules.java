// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.util.List;
import java.util.stream.Collectors;
import warren.agent.firewall.NftScript.Hook;
import warren.agent.kernel.NodeNetwork;
import warren.net.IpPrefix;

/// Confines each device to its network, whatever its `AllowedIPs` say. Without these rules, its
/// packets are dropped like any others with an overlay address on a foreign interface.
final class DeviceRules {
    private static final String LINK = NftScript.quote(NodeNetwork.DEVICE_LINK);

    private DeviceRules() {}

    /// Add them before the rules that accept packets from or to Warren's interfaces.
    static void addFilters(NftScript script, NftRuleset.Devices devices) {
        String chain = "wr_from_device";
        script.set(
                "wr_devices",
                "typeof ip saddr",
                devices.all().stream().map(NftRuleset.DeviceFilter::address));
        script.add(Hook.PREROUTING, "iifname " + LINK + " goto " + chain);
        script.add(chain, "ip saddr != @wr_devices $drop");
        addExpiry(script, devices.all());

        IpPrefix isolated = devices.isolated();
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

    /// Redirects DNS queries to the containers' resolver. Devices cannot use its own address, which
    /// is link-local.
    static void addDnsRedirect(NftScript script, NftRuleset.Devices devices) {
        String servers =
                devices.all().stream()
                        .map(it -> it.dnsServer().toString())
                        .distinct()
                        .collect(Collectors.joining(", "));
        script.add(
                Hook.DESTINATION_NAT,
                "iifname %s ip daddr { %s } meta l4proto { tcp, udp } th dport 53 dnat ip to $gateway:%d"
                        .formatted(LINK, servers, devices.dnsPort()));
    }

    /// Admits only devices to the resolver's fallback port. Add it before
    /// [HostPorts#addTo].
    static void addDnsAccess(NftScript script, NftRuleset.Devices devices) {
        if (devices.usesDnsFallback()) {
            script.add("wr_to_node", dnsQueries(devices) + " accept");
        }
    }

    /// Matches devices' queries after the redirect.
    static String dnsQueries(NftRuleset.Devices devices) {
        return "iifname %s ip daddr $gateway meta l4proto { tcp, udp } th dport %d"
                .formatted(LINK, devices.dnsPort());
    }

    private static List<IpPrefix> networks(NftRuleset.Devices devices) {
        return devices.all().stream()
                .map(NftRuleset.DeviceFilter::network)
                .distinct()
                .sorted()
                .toList();
    }
}
