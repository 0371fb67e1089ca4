// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The nftables table in a Docker container's namespace that redirects its published ports to a
/// server that listens only on the overlay address, which the container's host name resolves to.
/// Docker publishes the address of another interface. The table needs no agent. Immutable.
///
/// @param address the container's overlay IPv4 address
/// @param overlay the IPv4 prefix of all networks
/// @param ports the container's side of the published ports; not empty
public record PublishedPortRules(IpAddress address, IpPrefix overlay, Set<Port> ports) {
    /// @param protocol the IP protocol number of TCP or UDP
    public record Port(int protocol, int number) {}

    private static final String TABLE = "warren_ports";

    /// A socket on the original address, or on all addresses, takes precedence.
    /// `socket transparent` matches only if there is one.
    ///
    /// A redirected packet that finds no socket either is rejected before conntrack confirms its
    /// entry. Otherwise a UDP client that started early would stay redirected, and never reach a
    /// server on another address. It is forwarded only after `docker network disconnect`.
    private static final String SCRIPT =
            """
            table ip $table {
                set wr_published { type inet_proto . inet_service; elements = { $ports }; }
                chain $redirect {
                    socket transparent { 0, 1 } return
                    dnat to $address
                }
                chain wr_prerouting {
                    type nat hook prerouting priority -90;
                    $published ip daddr != $overlay fib daddr type local jump $redirect
                }
                chain wr_check_socket {
                    socket transparent { 0, 1 } return
                    reject
                }
                chain wr_input {
                    type filter hook input priority 110;
                    ct state new ct status dnat meta l4proto udp ip daddr $address $published jump wr_check_socket
                }
                chain wr_forward {
                    type filter hook forward priority 110;
                    ct status dnat ip daddr $address $published reject
                }
            }
            """;

    public PublishedPortRules {
        ports = Set.copyOf(ports);
    }

    /// Loads the table, unless it already redirects to an address that the container still has: the
    /// host name resolves to the network that was joined first.
    public void install(NetworkNamespace namespace) throws IOException {
        List<String> chains;
        try (Nftables nftables = namespace.run(Nftables::open)) {
            chains =
                    nftables.chains().stream()
                            .filter(chain -> chain.table().equals(TABLE))
                            .map(chain -> chain.name())
                            .toList();
        }
        try (Rtnetlink inside = Rtnetlink.open(namespace)) {
            if (inside.addresses().stream()
                    .anyMatch(it -> chains.contains(redirectChain(it.address())))) {
                return;
            }
        }
        String delete = chains.isEmpty() ? "" : "delete table ip " + TABLE + "\n";
        Nft.SYSTEM.loadIn(namespace, delete + script());
    }

    String script() {
        List<String> elements = ports.stream().map(it -> it.protocol + " . " + it.number).toList();
        return SCRIPT.replace("$table", TABLE)
                .replace("$published", "meta l4proto . th dport @wr_published")
                .replace("$ports", String.join(", ", elements))
                .replace("$redirect", redirectChain(address))
                .replace("$address", address.toString())
                .replace("$overlay", overlay.toString());
    }

    private static String redirectChain(IpAddress target) {
        return "wr_to_" + target.toString().replace('.', '_');
    }
}
