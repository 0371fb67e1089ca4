// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.cluster.gossip.Gossip;

/// The ports of this host that the overlay network may reach. All other ports are refused with an
/// ICMP error, so that clients do not wait for a timeout. Immutable.
///
/// @param served the setting `serve`: open to containers and nodes, at any address of the host
/// @param servedToNodes the setting `serve-nodes`: open at the node address, to which no container
///     can send
public record HostPorts(
        List<Integer> served, List<Integer> servedToNodes, int tunnelPort, int joinPort) {
    public HostPorts {
        served = List.copyOf(served);
        servedToNodes = List.copyOf(servedToNodes);
    }

    /// The UDP ports on which agents talk to each other inside the tunnel.
    List<Integer> agentPorts() {
        return Stream.of(Gossip.PORT, CounterPair.LAST_PORT, NftRuleset.INSIDE_PORT, tunnelPort)
                .distinct()
                .toList();
    }

    /// Whether other nodes may connect to a port at this node's node address.
    public boolean isOpenToNodes(int port, boolean tcp) {
        return served.contains(port) || servedToNodes.contains(port) || isOwnPort(port, tcp);
    }

    /// Whether Warren itself uses a port at the node address.
    public boolean isOwnPort(int port, boolean tcp) {
        return tcp ? port == joinPort : agentPorts().contains(port);
    }

    /// Containers may ping the node, query its resolver, reply to it and use the served ports. This
    /// applies to all of its addresses, because the host's firewall may not know our interfaces.
    ///
    /// A connection to the node address continues once it is open, so that an upgrade or a changed
    /// setting does not end the administrator's SSH session.
    ///
    /// @param hasWorkers whether the served ports need the [WorkerRules]
    void addTo(NftScript script, boolean hasWorkers) {
        script.add(
                Hook.EARLY_INPUT,
                """
                iifname $containers goto wr_to_node
                iifname != "lo" ip daddr { $overlay4, $gateway } goto wr_to_node
                iifname != "lo" ip6 daddr $overlay6 goto wr_to_node
                iifname != "lo" ip6 daddr $nodes jump wr_to_node_address
                """);
        // These rules return instead of accepting, because the input chain may have more to do.
        script.add(
                "wr_to_node_address",
                """
                udp dport { %s } return
                tcp dport %d return
                ct state established return
                """
                        .formatted(
                                agentPorts().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(", ")),
                                joinPort));
        accept(script, "wr_to_node_address", "wr_served_nodes", servedToNodes, hasWorkers);
        script.add("wr_to_node_address", "goto wr_to_node");
        script.add(
                "wr_to_node",
                """
                ct direction reply accept
                meta l4proto { icmp, icmpv6 } accept
                ip daddr $gateway meta l4proto { tcp, udp } th dport 53 accept
                """);
        accept(script, "wr_to_node", "wr_served", served, hasWorkers);
        script.add("wr_to_node", "$record");
        script.add("wr_to_node", "$refuse");
    }

    private static void accept(
            NftScript script, String chain, String set, List<Integer> ports, boolean hasWorkers) {
        if (!ports.isEmpty()) {
            script.set(set, "typeof tcp dport", ports.stream());
            String match = "meta l4proto { tcp, udp } th dport @" + set + " ";
            if (hasWorkers) {
                script.add(chain, match + WorkerRules.REFUSE);
            }
            script.add(chain, match + "accept");
        }
    }
}
