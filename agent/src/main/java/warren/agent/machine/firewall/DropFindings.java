// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.VxlanInterface;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.port.FixedPorts;

/// Turns losses into findings.
record DropFindings(NftRuleset rules, FirewallCommands firewalls) {
    /// Other traffic may be filtered selectively on purpose, so it counts only if none passes.
    private static final Set<CounterPair> ESSENTIAL =
            Set.of(CounterPair.TUNNEL_IN, CounterPair.TUNNEL_OUT, CounterPair.AGENT);

    private static final String OTHER_ZONE =
            "if the interface is not in firewalld's default zone, run the command with --zone=ZONE after --permanent";
    private static final String TEMPORARY =
            " (nft and iptables rules last only until a reboot or firewall reload)";

    List<Diagnosis> of(Map<CounterPair, RecentLoss> losses) {
        List<Diagnosis> found = new ArrayList<>();
        losses.forEach(
                (pair, loss) -> {
                    if (ESSENTIAL.contains(pair) ? loss.isLossy() : loss.isBlocked()) {
                        found.add(describe(pair, loss.share()));
                    }
                });
        return found;
    }

    static Diagnosis conflict(NftRuleset rules, List<IpAddress> sources) {
        List<String> senders = sources.stream().map(IpAddress::toString).toList();
        return ProblemCode.OVERLAY_ADDRESS_ON_UNDERLAY
                .of("a host on the underlay uses an overlay address")
                .because(
                        "Warren drops underlay packets from "
                                + NameList.of(senders, senders.size())
                                + " because the overlay network uses "
                                + rules.overlay().getFirst())
                .fix("give the sender an address outside that range")
                .fix("recreate the cluster with another --network");
    }

    Diagnosis describe(CounterPair pair, String share) {
        int port = rules.ports().tunnel();
        String own = "own firewall drops " + share + " packets ";
        String open = "allow UDP " + port + " in both directions";
        return switch (pair) {
            case TUNNEL_IN ->
                    finding(
                            ProblemCode.FIREWALL_DROPS_TUNNEL,
                            own + "that arrive at UDP " + port,
                            open,
                            AcceptRule.inbound(port));
            case TUNNEL_OUT ->
                    finding(
                            ProblemCode.FIREWALL_DROPS_TUNNEL,
                            own + "that leave from UDP " + port,
                            open,
                            AcceptRule.outboundFrom(port));
            case AGENT ->
                    finding(
                                    ProblemCode.FIREWALL_DROPS_GOSSIP,
                                    own + "from other nodes' agents",
                                    "allow Warren's ports from " + rules.nodes(),
                                    AcceptRule.agents(rules.nodes(), rules.hostPorts()))
                            .because("the packets arrive through the tunnel");
            case FORWARD4 -> forwarding(ProblemCode.FIREWALL_DROPS_FORWARDING, "all IPv4 packets");
            case FORWARD6 -> forwarding(ProblemCode.FIREWALL_DROPS_FORWARDING, "all IPv6 packets");
            case ESTABLISHED4 ->
                    forwarding(
                            ProblemCode.FIREWALL_DROPS_ESTABLISHED, "established IPv4 connections");
            case ESTABLISHED6 ->
                    forwarding(
                            ProblemCode.FIREWALL_DROPS_ESTABLISHED, "established IPv6 connections");
            case DEVICES_IN ->
                    finding(
                            ProblemCode.FIREWALL_DROPS_DEVICES,
                            "firewall drops all packets from devices",
                            "allow UDP " + rules.devices().port(),
                            AcceptRule.inbound(rules.devices().port()));
            case WEBSOCKET_TO_RELAY ->
                    finding(
                                    ProblemCode.RELAY_FAILED,
                                    "firewall drops all packets from WebSocket clients to its relay",
                                    "allow UDP " + FixedPorts.RELAY + ", also over loopback,",
                                    AcceptRule.inbound(FixedPorts.RELAY))
                            .because("those clients cannot reach other members through this node");
            case VXLAN_IN ->
                    vxlan(
                            "inbound",
                            AcceptRule.inboundFrom(
                                    NftRuleset.VxlanSender.subnets(rules.vxlanSenders()),
                                    VxlanInterface.PORT));
            case VXLAN_OUT -> vxlan("outbound", AcceptRule.outboundTo(VxlanInterface.PORT));
            case DNS ->
                    dns(
                            rules.devices().all().isEmpty()
                                    ? "containers"
                                    : "containers and devices",
                            ContainerDnsRules.DNS_PORT);
            case NEIGHBOUR_DISCOVERY ->
                    finding(
                                    ProblemCode.FIREWALL_DROPS_NDP,
                                    "firewall drops IPv6 neighbour discovery",
                                    "allow ICMPv6 from the interfaces "
                                            + NodeNetwork.CONTAINER_LINKS
                                            + "*",
                                    AcceptRule.neighbourDiscovery())
                            .because("IPv6 to and from this host's containers fails");
        };
    }

    private Diagnosis dns(String clients, int port) {
        return finding(
                ProblemCode.FIREWALL_DROPS_DNS,
                "firewall drops DNS queries from " + clients,
                "allow UDP and TCP port " + port + " to " + NodeNetwork.GATEWAY_IPV4,
                AcceptRule.dns(rules.overlay(), port));
    }

    private Diagnosis vxlan(String direction, AcceptRule wanted) {
        return finding(
                        ProblemCode.VXLAN_BLOCKED,
                        "firewall drops " + direction + " VXLAN",
                        "allow UDP " + VxlanInterface.PORT,
                        wanted)
                .because(direction + " traffic uses WireGuard instead");
    }

    private Diagnosis forwarding(ProblemCode code, String what) {
        List<String> prefixes = rules.overlay().stream().map(IpPrefix::toString).toList();
        return finding(
                code,
                "firewall drops " + what + " between containers",
                "allow forwarding from and to " + String.join(", ", prefixes),
                AcceptRule.forwarding(rules.overlay()));
    }

    private Diagnosis finding(ProblemCode code, String cause, String remedy, AcceptRule wanted) {
        String chains =
                firewalls.suspects(wanted).stream()
                        .map(FirewallCommands::name)
                        .collect(Collectors.joining(" or "));
        String command = firewalls.command(wanted);
        String note = FirewallCommands.isTemporary(command) ? TEMPORARY : "";
        Diagnosis finding = code.of("this host's " + cause, remedy + " on this host" + note);
        if (!chains.isEmpty()) {
            finding = finding.because("the rule is probably in the nftables chain " + chains);
        }
        if (!command.isEmpty()) {
            finding = finding.withCommand(command);
        }
        return firewalls.usesDefaultZone(wanted) ? finding.fix(OTHER_ZONE) : finding;
    }
}
