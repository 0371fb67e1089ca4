// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import warren.agent.machine.process.Tool;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.netfilter.RandomDnat;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The nftables table in a client's network namespace that translates its stable addresses. The
/// table needs no agent. Immutable.
public record StableRules(List<Translation> translations) {
    /// Part of the reserved class E, which no overlay network or internet host uses. Consul
    /// and Istio take their virtual addresses from 240.0.0.0/8.
    public static final IpPrefix RANGE = IpPrefix.parse("247.0.0.0/8");

    /// @param source the client's own address on the replicas' network
    /// @param replicas share the new connections; if there is none, connections are refused
    public record Translation(IpAddress address, IpAddress source, List<IpAddress> replicas) {}

    private static final String TABLE = "warren_vip";

    /// The chain that chooses a replica. Starting `nft` for each client would make a change of
    /// replicas slow, so [#setReplicas] writes this chain over netlink.
    private static final String DESTINATIONS = "wr_destination";

    private static final Pattern CHAIN = Pattern.compile("chain (\\w+)");

    /// The translation comes after iptables, where a service mesh may redirect connections to its
    /// own proxy.
    ///
    /// The kernel chooses the source address before the translation. That address is wrong if the
    /// client has bound another one, or if a VPN sidecar's policy routing has chosen its tunnel.
    ///
    /// Conntrack does not translate a segment that it finds invalid, such as a very late
    /// retransmission. The reset that would answer such a segment ends the whole connection, so the
    /// segment is dropped instead. Segments that match a socket need no translation, and pass. A
    /// kernel that cannot match sockets passes all of them.
    private static final String SCRIPT =
            """
            table inet $table {
                chain wr_destination {
                    type nat hook output priority -95;
                }
                chain wr_source {
                    type nat hook postrouting priority 95;
                    $sources
                }
                chain wr_refuse {
                    ip daddr != { $addresses } return
                    ct state invalid drop
                    meta l4proto tcp reject with tcp reset
                    reject
                }
                chain wr_untranslated {
                    type filter hook output priority 0;
                    ip daddr $range jump wr_refuse
                }
                chain wr_no_reset {
                    $withoutSocket
                }
                chain wr_invalid {
                    type filter hook input priority 0;
                    ct state invalid meta l4proto tcp goto wr_no_reset
                }
            }
            """;

    private static final String DROP_WITHOUT_SOCKET =
            "socket transparent 0 accept\nsocket transparent 1 accept\ndrop";

    /// @param translations not empty
    public StableRules {
        translations = List.copyOf(translations);
    }

    /// Loads all rules but those of [#setReplicas], which stay as they are.
    void install(Nft nft, NetworkNamespace namespace) throws IOException {
        try {
            nft.loadIn(namespace, script(true));
        } catch (Tool.ExitException e) {
            if (!NftFeature.SOCKETS.isMissing(nft)) {
                throw e;
            }
            nft.loadIn(namespace, script(false));
        }
    }

    /// The choice is random. With round robin, a client that alternates between two ports would
    /// always reach the same replica on each port.
    void setReplicas(Nftables nftables) throws IOException {
        nftables.replaceRules(
                TABLE,
                DESTINATIONS,
                translations.stream().map(it -> new RandomDnat(it.address, it.replicas)).toList());
    }

    /// False also if a program in the container has flushed the table.
    static boolean isInstalled(Nftables nftables) throws IOException {
        return nftables.hasRules(TABLE, "wr_untranslated");
    }

    public static void remove(NetworkNamespace namespace) throws IOException {
        try (Nftables nftables = namespace.run(Nftables::open)) {
            if (isInstalled(nftables)) {
                Nft.SYSTEM.loadIn(namespace, "delete table inet " + TABLE + "\n");
            }
        }
    }

    /// Declares the chains first, because `flush` fails for a chain that does not exist.
    ///
    /// @param sockets whether the kernel has [NftFeature#SOCKETS]
    String script(boolean sockets) {
        String table =
                SCRIPT.replace("$table", TABLE)
                        .replace("$withoutSocket", sockets ? DROP_WITHOUT_SOCKET : "accept")
                        .replace(
                                "$sources",
                                translations.stream()
                                        .map(StableRules::sourceRule)
                                        .collect(Collectors.joining("\n")))
                        .replace(
                                "$addresses",
                                translations.stream()
                                        .map(it -> it.address.toString())
                                        .collect(Collectors.joining(", ")))
                        .replace("$range", RANGE.toString());
        return table
                + CHAIN.matcher(SCRIPT)
                        .results()
                        .map(it -> it.group(1))
                        .filter(it -> !it.equals(DESTINATIONS))
                        .map(it -> "flush chain inet " + TABLE + " " + it + "\n")
                        .collect(Collectors.joining())
                + table;
    }

    private static String sourceRule(Translation translation) {
        return "ip saddr != %2$s ct original ip daddr %1$s snat ip to %2$s"
                .formatted(translation.address, translation.source);
    }
}
