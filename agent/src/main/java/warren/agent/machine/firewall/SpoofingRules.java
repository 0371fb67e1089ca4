// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.VxlanInterface;
import warren.net.IpAddress;

/// Anti-spoofing: overlay addresses appear only on Warren's interfaces, and each container sends
/// only from its own. Declares the set `wr_inside` of those interfaces.
final class SpoofingRules {
    /// The set of overlay IPv4 addresses that recently sent to this host over the underlay.
    static final String CONFLICTS = "wr_conflicts";

    static final String CONFLICTS_TYPE =
            "typeof ip saddr; flags dynamic, timeout; timeout 30s; size 16";

    /// Source routes would take packets past the checks of their destination.
    private static final String IP_OPTIONS =
            """
            ip option lsrr exists $drop
            ip option ssrr exists $drop
            """;

    /// The tunnel's datagrams are sent without DF, so "fragmentation needed" about one is forged.
    /// It would make the host send fragments, which are often dropped.
    private static final String TOO_BIG = "@th,136,8 17 @th,224,16 $port $drop";

    /// Packets from Docker's gateway bridge pass here so that [IsolationRules] can refuse them with
    /// an error. The node's resolver serves only its own containers.
    private static final String FROM_OTHERS =
            """
            iifname "lo" accept
            iifname $gwbridge ip saddr != $overlay4 ip daddr $overlay4 accept
            ip daddr $gateway meta l4proto { tcp, udp } th dport 53 $drop
            ip saddr $overlay4 goto wr_conflict
            goto wr_underlay
            """;

    /// A container that is being attached or detached is not a host on the underlay.
    private static final String CONFLICT =
            """
            iifname != $containers iifname != $gwbridge meta pkttype host ip daddr != $overlay4 update @wr_conflicts { ip saddr }
            """;

    private static final String FROM_CONTAINER =
            """
            iifname . ip saddr @wr_pins4 accept
            ip6 daddr $nodes $drop
            iifname . ip6 saddr @wr_pins6 accept
            icmpv6 type { nd-router-advert, nd-redirect } $drop
            ip6 saddr { ::, fe80::/10 } ip6 daddr { fe80::/10, ff02::/16 } accept
            $drop
            """;

    private static final String UNDERLAY =
            """
            ip daddr $overlay4 $drop
            ip6 saddr $overlay6 $drop
            ip6 daddr $overlay6 $drop
            ip6 saddr $nodes $drop
            ip6 daddr $nodes $drop
            """;

    private SpoofingRules() {}

    /// @param countAgents whether to count other agents' packets here
    static void add(
            NftScript script,
            NftRuleset rules,
            List<NftRuleset.VxlanSender> senders,
            boolean countAgents,
            boolean dynamicSets) {
        List<String> inside = new ArrayList<>(List.of("lo", rules.tunnel()));

        script.add(
                Hook.PREROUTING,
                """
                ip hdrlength != 5 jump wr_ip_options
                icmp type destination-unreachable icmp code 4 jump wr_too_big
                """);
        script.add("wr_ip_options", IP_OPTIONS);
        script.add("wr_too_big", TOO_BIG);
        VxlanRules.add(script, VxlanInterface.vni(rules.nodes()), senders);
        if (!senders.isEmpty()) {
            inside.add(VxlanInterface.NAME);
        }
        script.add(Hook.PREROUTING, "iifname $tunnel goto wr_from_tunnel");
        script.add(
                "wr_from_tunnel",
                """
                ip daddr $overlay4 accept
                ip6 daddr $overlay6 accept
                %s
                ip6 saddr $nodes ip6 daddr $nodes accept
                $drop
                """
                        .formatted(countAgents ? CounterPair.agentBeforeRouting() : ""));
        if (!rules.devices().all().isEmpty()) {
            inside.add(NodeNetwork.DEVICE_LINK);
            DeviceRules.addFilters(script, rules.devices());
        }
        addSets(script, rules.containers(), inside);
        if (!rules.containers().isEmpty()) {
            script.add(Hook.PREROUTING, "iifname @wr_links goto wr_from_container");
            script.add("wr_from_container", FROM_CONTAINER);
        }
        ShortcutRules.addPrerouting(script);
        script.add(Hook.PREROUTING, FROM_OTHERS);

        if (rules.marks().dockerBridge() != null) {
            FailClosedRules.addDockerBridge(script);
        }
        ShortcutRules.addPostrouting(script);
        FailClosedRules.addEgress(script);
        script.add(Hook.POSTROUTING, "ip saddr $overlay4 $drop\ngoto wr_underlay");
        if (dynamicSets) {
            script.set(CONFLICTS, CONFLICTS_TYPE, Stream.empty());
            script.add("wr_conflict", CONFLICT);
        }
        script.add("wr_conflict", "$drop");
        script.add("wr_underlay", UNDERLAY);
    }

    /// Declares the sets that list the containers' links and addresses.
    ///
    /// @param otherLinks Warren's other interfaces
    private static void addSets(
            NftScript script, List<NftRuleset.SourceFilter> containers, List<String> otherLinks) {
        List<String> links = containers.stream().map(NftRuleset.SourceFilter::link).toList();
        if (!containers.isEmpty()) {
            script.set("wr_links", "typeof iifname", links.stream().map(NftScript::quote));
            script.set("wr_pins4", "type ifname . ipv4_addr", sources(containers, true));
            script.set("wr_pins6", "type ifname . ipv6_addr", sources(containers, false));
        }
        Stream<String> inside = Stream.concat(otherLinks.stream(), links.stream());
        script.set("wr_inside", "typeof iifname", inside.map(NftScript::quote));
    }

    /// The pairs of link and source address that containers may use.
    private static Stream<String> sources(List<NftRuleset.SourceFilter> containers, boolean ipv4) {
        Stream.Builder<String> pairs = Stream.builder();
        for (NftRuleset.SourceFilter container : containers) {
            for (IpAddress address : container.addresses()) {
                if (address.isV4() == ipv4) {
                    pairs.add(NftScript.quote(container.link()) + " . " + address);
                }
            }
        }
        return pairs.build();
    }
}
