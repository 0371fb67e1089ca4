// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Traffic that a host firewall must accept, in the syntax of each firewall.
///
/// @param hook `input`, `output` or `forward`
/// @param firewalld options of `firewall-cmd`; null if zones do not filter this traffic
record AcceptRule(String hook, List<Match> matches, @Nullable String firewalld) {
    /// @param family `ip`, `ip6`, or `inet` for both
    /// @param ufw its arguments; null if its command line cannot express the match
    record Match(String family, String nft, String iptables, @Nullable String ufw) {
        boolean appliesTo(String other) {
            return family.equals("inet") || other.equals("inet") || family.equals(other);
        }
    }

    static AcceptRule inbound(int port) {
        Match match = udp("dport", port, "allow " + port + "/udp");
        return new AcceptRule("input", List.of(match), "--add-port=" + port + "/udp");
    }

    /// @param subnets IPv4 subnets
    static AcceptRule inboundFrom(List<IpPrefix> subnets, int port) {
        List<Match> matches = new ArrayList<>();
        List<String> richRules = new ArrayList<>();
        for (IpPrefix subnet : subnets) {
            matches.add(
                    new Match(
                            "ip",
                            "ip saddr %s udp dport %d".formatted(subnet, port),
                            "-s %s -p udp --dport %d".formatted(subnet, port),
                            "allow from %s to any port %d proto udp".formatted(subnet, port)));
            richRules.add(richRule(subnet, port, "udp"));
        }
        return new AcceptRule("input", matches, String.join(" ", richRules));
    }

    static AcceptRule outboundFrom(int port) {
        Match match = udp("sport", port, "allow out proto udp from any port " + port);
        return new AcceptRule("output", List.of(match), null);
    }

    static AcceptRule outboundTo(int port) {
        Match match = udp("dport", port, "allow out " + port + "/udp");
        return new AcceptRule("output", List.of(match), null);
    }

    private static Match udp(String field, int port, String ufw) {
        return new Match(
                "inet", "udp " + field + " " + port, "-p udp --" + field + " " + port, ufw);
    }

    /// Not only gossip: agents also fetch the secret and send probes through the tunnel.
    static AcceptRule agents(IpPrefix nodes, HostPorts own) {
        List<Match> matches = new ArrayList<>();
        List<String> richRules = new ArrayList<>();
        for (String protocol : List.of("udp", "tcp")) {
            List<Integer> ports =
                    protocol.equals("udp") ? own.agentPorts() : List.of(own.joinPort());
            String all = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
            matches.add(
                    new Match(
                            "ip6",
                            "ip6 saddr %s %s dport { %s }".formatted(nodes, protocol, all),
                            "-s %s -p %s -m multiport --dports %s".formatted(nodes, protocol, all),
                            "allow from %s to any port %s proto %s"
                                    .formatted(nodes, all, protocol)));
            ports.forEach(port -> richRules.add(richRule(nodes, port, protocol)));
        }
        return new AcceptRule("input", matches, String.join(" ", richRules));
    }

    private static String richRule(IpPrefix source, int port, String protocol) {
        return "--add-rich-rule='rule family=%s source address=%s port port=%d protocol=%s accept'"
                .formatted(source.address().isV4() ? "ipv4" : "ipv6", source, port, protocol);
    }

    static AcceptRule forwarding(List<IpPrefix> prefixes) {
        List<Match> matches = new ArrayList<>();
        for (IpPrefix prefix : prefixes) {
            String family = NftScript.family(prefix);
            String from = family + " saddr " + prefix;
            String to = family + " daddr " + prefix;
            matches.add(new Match(family, from, "-s " + prefix, "route allow from " + prefix));
            matches.add(new Match(family, to, "-d " + prefix, "route allow to " + prefix));
        }
        return new AcceptRule("forward", matches, trusted(prefixes));
    }

    static AcceptRule dns(List<IpPrefix> prefixes, int port) {
        IpAddress resolver = NodeNetwork.GATEWAY_IPV4;
        List<Match> matches = new ArrayList<>();
        for (String protocol : List.of("udp", "tcp")) {
            matches.add(
                    new Match(
                            "ip",
                            "ip daddr %s %s dport %d".formatted(resolver, protocol, port),
                            "-d %s -p %s --dport %d".formatted(resolver, protocol, port),
                            "allow to %s port %d proto %s".formatted(resolver, port, protocol)));
        }
        return new AcceptRule("input", matches, trusted(prefixes));
    }

    static AcceptRule neighbourDiscovery() {
        String links = NodeNetwork.CONTAINER_LINKS;
        String nft = "iifname \"" + links + "*\" meta l4proto 58";
        var match = new Match("ip6", nft, "-i " + links + "+ -p 58", null);
        return new AcceptRule("input", List.of(match), "--add-protocol=ipv6-icmp");
    }

    private static String trusted(List<IpPrefix> prefixes) {
        return prefixes.stream()
                .map(prefix -> " --add-source=" + prefix)
                .collect(Collectors.joining("", "--zone=trusted", ""));
    }
}
