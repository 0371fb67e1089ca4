// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.lab.Machine;

/// Installs and removes the faults that drop packets.
record Filters(Testbed testbed) {
    void install(World world, Step fault) {
        String port = isOnHost(fault) ? "eth0" : testbed.site(fault.node()).switchPort();
        String direction = fault.option("direction", "both");
        StringBuilder table = new StringBuilder("table " + table(fault) + " {\n");
        for (boolean inbound : List.of(true, false)) {
            if (direction.equals(inbound ? "out" : "in")) {
                continue;
            }
            String hostHook = inbound ? "input" : "output";
            // What enters the node leaves the switch.
            String link = (inbound == isOnHost(fault) ? "iifname " : "oifname ") + port;
            table.append(
                    "chain %s { type filter hook %s priority 0\n"
                            .formatted(hostHook, isOnHost(fault) ? hostHook : "forward"));
            for (String peer : peers(fault, inbound ? "saddr" : "daddr")) {
                matches(world, fault)
                        .forEach(
                                match ->
                                        table.append(
                                                String.join(" ", link, peer, match, "drop\n")));
            }
            table.append("}\n");
        }
        machine(fault).runWithInput(table + "}\n", "nft", "-f", "-").orFail();
    }

    void remove(Step fault) {
        machine(fault).sh("nft delete table " + table(fault));
    }

    /// Loads a node's own firewall again after a reboot or a flush.
    void restore(World world, String node) {
        world.faultsOn(node).stream().filter(Filters::isOnHost).forEach(it -> install(world, it));
    }

    private List<String> peers(Step fault, String field) {
        if (!fault.options().containsKey("peer")) {
            return List.of("");
        }
        Site peer = testbed.site(fault.option("peer", ""));
        return List.of(
                "ip " + field + " " + peer.publicIpv4(), "ip6 " + field + " " + peer.publicIpv6());
    }

    private static List<String> matches(World world, Step fault) {
        Node node = world.node(fault.node());
        return switch (fault.fault()) {
            case DROP_ALL -> List.of("meta protocol { ip, ip6 }");
            case DROP_UDP -> List.of("meta l4proto udp");
            case DROP_TUNNEL_PORT -> port("udp", node.setting("port"));
            case DROP_RELAY_PORT -> port("udp", "51822");
            case DROP_VXLAN_PORT -> port("udp", "4789");
            case DROP_DEVICE_PORT -> port("udp", node.setting("device-port"));
            case DROP_JOIN_PORT -> port("tcp", node.setting("join-port"));
            case DROP_HTTPS -> port("tcp", "{ 443, 3128 }");
            // The first four bytes of a WireGuard message give its type.
            case DROP_WIREGUARD ->
                    List.of("meta l4proto udp @th,64,32 { 0x01000000, 0x02000000, 0x04000000 }");
            case DROP_HANDSHAKES ->
                    List.of("meta l4proto udp @th,64,32 { 0x01000000, 0x02000000 }");
            case DROP_LARGE ->
                    List.of("meta l4proto udp meta length gt " + fault.option("above", ""));
            case LIGHT_LOSS -> List.of("meta l4proto { tcp, udp } numgen random mod 100 lt 1");
            case HEAVY_LOSS -> List.of("meta l4proto udp numgen random mod 100 lt 70");
            default -> throw new IllegalStateException("not a filter: " + fault);
        };
    }

    private static List<String> port(String protocol, String port) {
        return List.of(protocol + " sport " + port, protocol + " dport " + port);
    }

    private Machine machine(Step fault) {
        Site site = testbed.site(fault.node());
        return isOnHost(fault) ? site.machine() : site.lan().bridge();
    }

    private static String table(Step fault) {
        return (isOnHost(fault) ? "inet " : "bridge ") + fault.node() + "-" + fault.subject();
    }

    private static boolean isOnHost(Step fault) {
        return fault.option("at", "switch").equals("host");
    }
}
