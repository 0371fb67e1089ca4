// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.VxlanInterface;
import warren.linux.netfilter.Nftables;
import warren.net.port.FixedPorts;
import warren.net.port.Loopback;

/// Two named counters for one kind of packet, before and after the host's own filters. The
/// difference is what those filters have dropped. At a hook without
/// [HostFilters], packets are not counted, except by `agentBeforeRouting` and its counterpart.
enum CounterPair {
    TUNNEL_IN,
    TUNNEL_OUT,
    /// From other nodes' agents, through the tunnel.
    AGENT,
    /// New connections between containers.
    FORWARD4,
    FORWARD6,
    /// The first replies of those connections.
    ESTABLISHED4,
    ESTABLISHED6,
    /// Path probes on the VXLAN port.
    VXLAN_IN,
    VXLAN_OUT,
    DNS,
    NEIGHBOUR_DISCOVERY,
    /// At the port for devices.
    DEVICES_IN,

    /// From the WebSocket process to the relay, on the loopback interface of an entry point.
    WEBSOCKET_TO_RELAY;

    /// The highest UDP port that [#addOverlay] counts.
    static final int LAST_PORT = 822;

    /// The UDP ports of gossip and diagnostics.
    static final String AGENT_PORTS = "821-" + LAST_PORT;

    private static final String AGENT_PACKETS =
            "ip6 saddr $nodes ip6 daddr $nodes udp dport " + AGENT_PORTS;

    /// Declares all counters, and counts the packets that arrive and leave on the underlay.
    ///
    /// @param relay whether this node may run a relay
    static void addUnderlay(
            NftScript script,
            boolean relay,
            List<NftRuleset.VxlanSender> senders,
            NftRuleset.Devices devices) {
        for (CounterPair pair : values()) {
            script.counter(pair.counter("offered"));
            script.counter(pair.counter("passed"));
        }
        TUNNEL_IN.addInput(script, "udp dport $port");
        TUNNEL_OUT.addOutput(script, "udp sport $port");
        if (relay) {
            WEBSOCKET_TO_RELAY.addInput(
                    script,
                    "udp sport %d udp dport %d iifname \"lo\""
                            .formatted(Loopback.PORT, FixedPorts.RELAY));
        }
        if (!devices.all().isEmpty()) {
            DEVICES_IN.addInput(script, "udp dport " + devices.port());
        }
        if (!senders.isEmpty()) {
            script.set(
                    "wr_vxlan_peers",
                    "typeof ip saddr",
                    senders.stream().map(NftRuleset.VxlanSender::address));
            String probe = ProbeRules.MAGIC + " udp dport " + VxlanInterface.PORT;
            VXLAN_IN.addInput(script, probe + " ip saddr @wr_vxlan_peers");
            VXLAN_OUT.addOutput(script, probe + " ip daddr @wr_vxlan_peers");
        }
    }

    /// The rule that counts other agents' packets before routing, and so ahead of the host's
    /// reverse path filter. Routing discards packets that arrive before the node has its address,
    /// which is not a firewall drop, so the rule needs [NftFeature#FIB] to leave them out.
    static String agentBeforeRouting() {
        return AGENT_PACKETS + " fib daddr type local " + AGENT.count("offered");
    }

    /// Counts the packets of other agents and of containers.
    ///
    /// @param containers whether the node has any containers or devices
    /// @param beforeRouting whether the ruleset has [#agentBeforeRouting]
    static void addOverlay(NftScript script, boolean containers, boolean beforeRouting) {
        String agent = "iifname $tunnel " + AGENT_PACKETS;
        if (beforeRouting) {
            script.add(Hook.LATE_INPUT, agent + " " + AGENT.count("passed"));
        } else {
            AGENT.addInput(script, agent);
        }
        if (!containers) {
            return;
        }
        addForwarded(script, Hook.EARLY_FORWARD, "offered");
        addForwarded(script, Hook.LATE_FORWARD, "passed");
        DNS.addInput(script, "ip daddr $gateway meta l4proto { tcp, udp } th dport 53");
        NEIGHBOUR_DISCOVERY.addInput(
                script,
                "iifname $containers icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert }");
    }

    /// Once conntrack has assured a connection, its packets cost one comparison.
    private static void addForwarded(NftScript script, Hook hook, String side) {
        String chain = "wr_count_" + side;
        script.add(
                hook,
                "ct status & assured != assured iifname @wr_inside oifname @wr_inside jump "
                        + chain);
        script.add(chain, "ct state new meta nfproto ipv4 " + FORWARD4.count(side));
        script.add(chain, "ct state new meta nfproto ipv6 " + FORWARD6.count(side));
        script.add(chain, "ct state established meta nfproto ipv4 " + ESTABLISHED4.count(side));
        script.add(chain, "ct state established meta nfproto ipv6 " + ESTABLISHED6.count(side));
    }

    private void addInput(NftScript script, String match) {
        if (script.host().input()) {
            script.add(Hook.EARLY_INPUT, match + " " + count("offered"));
            script.add(Hook.LATE_INPUT, match + " " + count("passed"));
        }
    }

    private void addOutput(NftScript script, String match) {
        if (script.host().output()) {
            script.add(Hook.EARLY_OUTPUT, match + " " + count("offered"));
            script.add(Hook.LATE_OUTPUT, match + " " + count("passed"));
        }
    }

    long offered(Nftables nftables) throws IOException {
        return nftables.packets(NftRuleset.TABLE, counter("offered"));
    }

    long passed(Nftables nftables) throws IOException {
        return nftables.packets(NftRuleset.TABLE, counter("passed"));
    }

    /// The statement that increments a counter.
    ///
    /// @param side `offered` or `passed`
    String count(String side) {
        return "counter name \"" + counter(side) + '"';
    }

    private String counter(String side) {
        return "wr_" + name().toLowerCase(Locale.ROOT) + "_" + side;
    }
}
