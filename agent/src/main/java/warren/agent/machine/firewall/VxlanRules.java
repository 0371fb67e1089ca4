// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.VxlanInterface;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Anti-spoofing for VXLAN. A packet with our VNI must come from a trusted node's address, through
/// the interface that routes to it, from a privileged port, and carry a source address that this
/// node owns. Other VNIs are left alone: Swarm and flannel use the same port.
///
/// Offsets are in bits from the UDP header (RFC 7348 section 5): the VNI is at 96, the inner
/// EtherType at 224, an inner IPv4 source at 336, and the last 32 bits of an IPv6 source at 400.
///
/// Each sender has a chain, because nft before 1.0.3 cannot put raw payload into a concatenation.
/// A search tree of chains leads to it, because [NftScript] has no maps.
final class VxlanRules {
    private VxlanRules() {}

    static void add(NftScript script, int vni, List<NftRuleset.VxlanSender> senders) {
        String ours = "udp dport %d @th,96,24 %d ".formatted(VxlanInterface.PORT, vni);
        if (senders.isEmpty()) {
            // Peers may still trust this node, and would accept what a container sends through NAT.
            script.add(Hook.PREROUTING, ours + "$drop");
            return;
        }
        script.add(Hook.PREROUTING, ours + "jump wr_vxlan");
        addOutgoing(script, ours, senders);
        Map<IpAddress, List<IpPrefix>> owned =
                new TreeMap<>(Comparator.comparingLong(IpAddress::low));
        for (NftRuleset.VxlanSender sender : senders) {
            owned.computeIfAbsent(sender.address(), _ -> new ArrayList<>())
                    .addAll(sender.prefixes());
        }

        script.add(
                "wr_vxlan",
                """
                udp sport < 1024 fib saddr . iif oif exists goto wr_senders_
                goto wr_vxlan_forged
                """);
        script.search(
                "wr_senders_",
                "ip saddr",
                owned.keySet().stream().collect(Collectors.toMap(it -> it, VxlanRules::chain)),
                "goto wr_vxlan_forged");
        owned.forEach((address, prefixes) -> addSender(script, address, prefixes));
        script.add("wr_vxlan_forged", "$drop");
        script.add(
                Hook.PREROUTING,
                "iifname " + NftScript.quote(VxlanInterface.NAME) + " goto wr_from_vxlan");
        script.add(
                "wr_from_vxlan",
                """
                ip saddr $overlay4 ip daddr $overlay4 accept
                ip6 saddr $overlay6 ip6 daddr $overlay6 accept
                $drop
                """);
    }

    /// If the route to a trusted subnet disappears, the kernel sends VXLAN by the default route,
    /// from that link's address. These rules keep such plaintext on the host.
    private static void addOutgoing(
            NftScript script, String ours, List<NftRuleset.VxlanSender> senders) {
        script.add(Hook.POSTROUTING, ours + "jump wr_vxlan_out");
        for (IpPrefix subnet : NftRuleset.VxlanSender.subnets(senders)) {
            script.add("wr_vxlan_out", "ip saddr %1$s ip daddr %1$s return".formatted(subnet));
        }
        script.add("wr_vxlan_out", "$drop");
    }

    private static void addSender(NftScript script, IpAddress address, List<IpPrefix> prefixes) {
        String chain = chain(address);
        for (String source : List.of("0x0800 @th,336,32", "0x86dd @th,400,32")) {
            for (IpPrefix prefix : prefixes) {
                long mask = 0xffff_ffffL ^ (0xffff_ffffL >>> prefix.length());
                script.add(
                        chain,
                        "@th,224,16 %s & %#x == %#x return"
                                .formatted(source, mask, prefix.address().low()));
            }
        }
        script.add(chain, "goto wr_vxlan_forged");
        // VXLAN packets are sent without DF, so "fragmentation needed" about a peer is forged.
        script.add("wr_too_big", "@th,192,32 %#x $drop".formatted(address.low()));
    }

    private static String chain(IpAddress sender) {
        return "wr_sender_" + sender.toString().replace('.', '_');
    }
}
