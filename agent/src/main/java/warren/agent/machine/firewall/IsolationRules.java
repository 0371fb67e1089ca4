// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.net.IpPrefix;

/// What containers may reach: their own network. Other networks are refused with an ICMP error, so
/// that clients do not wait for a timeout.
final class IsolationRules {
    static final String CHAIN = "wr_isolation";

    private IsolationRules() {}

    /// Docker gives each container a second interface on its gateway bridge, which must not become
    /// a way around isolation or access rules. Only connections to published ports enter that
    /// bridge, or cross from there to the overlay. Docker's own rules would not do, because Docker
    /// does not restore them after a flush.
    static void addForwarding(
            NftScript script, NftRuleset.Isolation isolation, boolean containers) {

        script.add(
                Hook.EARLY_FORWARD, "iifname $gwbridge ip daddr $overlay4 jump wr_from_gwbridge");
        // A container that forwards for others, such as a VPN server, does not translate their
        // stable addresses.
        for (String links : List.of("$containers", "$gwbridge")) {
            script.add(
                    Hook.EARLY_FORWARD,
                    "ip daddr " + StableRules.RANGE + " iifname " + links + " $refuse");
        }
        // Two rules, because `ct status` never matches a packet without a conntrack entry.
        script.add("wr_from_gwbridge", "ct status dnat return\n$refuse");
        if (containers) {
            script.add(
                    Hook.EARLY_FORWARD,
                    "oifname $gwbridge ct direction original ct status & dnat != dnat $refuse");
        }
        if (!isolation.all().isEmpty()) {
            addNetworks(script, isolation);
        }
    }

    /// Only addresses decide. Conntrack would also accept ICMP errors that quote a connection, and
    /// connections opened while the table was missing. Published ports stay reachable.
    ///
    /// A node without isolated containers filters too, because the other node's ruleset may have
    /// been flushed.
    private static void addNetworks(NftScript script, NftRuleset.Isolation isolation) {
        script.add(Hook.EARLY_FORWARD, "jump " + CHAIN);
        for (IpPrefix network : isolation.here()) {
            script.add(CHAIN, between(network, network, network) + " return");
        }
        for (IpPrefix network : isolation.internal()) {
            for (String end : List.of("saddr", "daddr")) {
                script.add(
                        CHAIN,
                        "%s %s %s $refuse".formatted(NftScript.family(network), end, network));
            }
        }
        for (IpPrefix range : isolation.all()) {
            String overlay = range.address().isV4() ? "$overlay4" : "$overlay6";
            script.add(CHAIN, between(range, range, overlay) + " $refuse");
            script.add(CHAIN, between(range, overlay, range) + " $refuse");
            if (!range.address().isV4()) {
                script.add(CHAIN, between(range, "$nodes", range) + " $refuse");
            }
        }
    }

    private static String between(IpPrefix family, Object source, Object destination) {
        return "%1$s saddr %2$s %1$s daddr %3$s"
                .formatted(NftScript.family(family), source, destination);
    }
}
