// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import warren.agent.machine.firewall.NftScript.Hook;

/// Leads queries for port 53 of the containers' gateway to the agent's resolver, which listens on
/// [ContainerDnsRules#PORT] so that port 53 stays free for a DNS server.
///
/// Like the port of a probe, the port changes only behind the host's filters, which therefore see
/// port 53 in both directions. A kernel that forbids such rewriting gets plain NAT instead.
final class ResolverRules {
    private static final int PUBLIC = ContainerDnsRules.DNS_PORT;
    private static final int OWN = ContainerDnsRules.PORT;

    private ResolverRules() {}

    /// Add these rules after the counters, and before those of [HostPorts].
    static void add(NftScript script, NftRuleset.Devices devices, Set<NftFeature> missing) {
        boolean rewrites = !missing.contains(NftFeature.PORT_REWRITING);
        if (rewrites) {
            addRewriting(script);
        } else {
            script.add(
                    "wr_to_node", "ip daddr $gateway th dport " + OWN + " ct status dnat accept");
        }
        if (!missing.contains(NftFeature.MASQUERADE)) {
            addTranslation(script, devices, rewrites ? PUBLIC : OWN);
        }
    }

    private static void addRewriting(NftScript script) {
        script.add(Hook.LATE_INPUT, "ip daddr $gateway jump wr_query");
        script.add(Hook.EARLY_OUTPUT, "ip saddr $gateway jump wr_response");
        for (String protocol : List.of("udp", "tcp")) {
            script.add(
                    "wr_query",
                    "%1$s dport %2$d %1$s dport set %3$d accept".formatted(protocol, PUBLIC, OWN));
            script.add(
                    "wr_response",
                    "%1$s sport %2$d %1$s sport set %3$d".formatted(protocol, OWN, PUBLIC));
        }
    }

    /// A translation to the same port is needed too. It keeps a container that publishes port 53 on
    /// all addresses from getting these queries.
    ///
    /// Devices cannot use the gateway's address, which is link-local.
    private static void addTranslation(NftScript script, NftRuleset.Devices devices, int port) {
        String translate =
                " meta l4proto { tcp, udp } th dport %d dnat ip to $gateway:%d"
                        .formatted(PUBLIC, port);
        script.add(Hook.DESTINATION_NAT, "ip daddr $gateway" + translate);
        script.add(Hook.OUTPUT_NAT, "ip daddr $gateway" + translate);
        if (!devices.all().isEmpty()) {
            String servers =
                    devices.all().stream()
                            .map(it -> it.dnsServer().toString())
                            .distinct()
                            .collect(Collectors.joining(", "));
            script.add(
                    Hook.DESTINATION_NAT,
                    "iifname %s ip daddr { %s }".formatted(DeviceRules.LINK, servers) + translate);
        }
    }
}
