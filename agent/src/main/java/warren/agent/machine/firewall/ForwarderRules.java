// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.linux.namespace.NetworkNamespace;

/// The rules for exposed machines: inside each machine's namespace, and on the host.
public final class ForwarderRules {
    /// The namespace would answer a packet that conntrack cannot translate with a reset.
    private static final String NAMESPACE =
            """
            table ip warren_expose {
                chain wr_prerouting {
                    type nat hook prerouting priority -100;
                    $rules
                }
                chain wr_input {
                    type filter hook input priority 0;
                    ct state invalid drop
                }
                chain wr_forward {
                    type filter hook forward priority 0; policy drop;
                    ct status dnat accept
                }
                chain wr_postrouting {
                    type nat hook postrouting priority 100;
                    ct status dnat masquerade
                }
            }
            """;

    private ForwarderRules() {}

    /// Makes a namespace forward the machine's ports, and nothing else.
    public static void install(ExposedMachine machine, NetworkNamespace namespace)
            throws IOException {
        List<String> rules = new ArrayList<>();
        for (Ports ports : machine.ports()) {
            for (Ports.Protocol protocol : ports.protocols()) {
                rules.add(
                        "ip daddr %s %s dport %s dnat to %s"
                                .formatted(
                                        machine.address(),
                                        protocol.name().toLowerCase(Locale.ROOT),
                                        PermitRules.range(ports.first(), ports.last()),
                                        machine.nextHop()));
            }
        }
        Nft.SYSTEM.loadIn(namespace, NAMESPACE.replace("$rules", String.join("\n", rules)));
    }

    /// Lets each namespace reach its target, even if that is this host, or if the namespace is on
    /// an internal network. Add these rules before those of [IsolationRules], [ResolverRules] and
    /// [HostPorts].
    ///
    /// @param internal whether this node has containers on an internal network
    static void add(NftScript script, List<NftRuleset.Forwarder> all, boolean internal) {
        if (all.isEmpty()) {
            return;
        }
        script.set(
                "wr_exposed",
                "type ifname . ipv4_addr",
                all.stream().map(it -> NftScript.quote(it.link()) + " . " + it.target()));
        script.set(
                "wr_forwarders",
                "typeof iifname",
                all.stream().map(it -> NftScript.quote(it.link())));
        script.add(Hook.EARLY_INPUT, "iifname . ip daddr @wr_exposed accept");
        for (NftRuleset.Forwarder each : all) {
            if (ExposedMachine.isLoopback(each.target())) {
                script.add(
                        Hook.DESTINATION_NAT,
                        "ip daddr $gateway iifname %s dnat ip to %s"
                                .formatted(NftScript.quote(each.link()), each.target()));
            }
        }
        if (internal) {

            script.add(
                    IsolationRules.CHAIN,
                    """
                    iifname . ip daddr @wr_exposed return
                    oifname @wr_forwarders iifname != @wr_inside ct direction reply return
                    """);
        }
    }

    /// A UDP server on this host that listens on all addresses replies from the source address of
    /// the route to the namespace. Conntrack only recognises a reply from the target's address, so
    /// these rules restore that address.
    ///
    /// `fib` can only look up an address in the packet. To learn whether the target is this host,
    /// the rules therefore make the target the destination for a moment.
    static void addUdpReplies(NftScript script, List<NftRuleset.Forwarder> all) {
        if (all.isEmpty()) {
            return;
        }
        String chain = "wr_exposed_replies";
        script.add(Hook.EARLY_OUTPUT, "oifname @wr_forwarders ip protocol udp jump " + chain);
        for (NftRuleset.Forwarder each : all) {
            String link = "oifname " + NftScript.quote(each.link());
            for (Ports ports : each.machine().ports()) {
                if (ports.protocols().contains(Ports.Protocol.UDP)) {
                    script.add(
                            chain,
                            "%1$s udp sport %2$s ip daddr set %3$s fib daddr type local ip saddr set %3$s"
                                    .formatted(
                                            link,
                                            PermitRules.range(ports.first(), ports.last()),
                                            each.target()));
                }
            }
            script.add(
                    chain,
                    "%s ip daddr %s ip daddr set %s"
                            .formatted(link, each.target(), each.machine().address()));
        }
    }
}
