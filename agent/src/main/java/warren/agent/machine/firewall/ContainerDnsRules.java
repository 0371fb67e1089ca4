// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.process.Tool;
import warren.control.ProblemException;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.Nftables;
import warren.net.IpAddress;

/// The nftables table in a container's network namespace that redirects DNS queries to the agent's
/// socket there. While the agent is down, queries bypass it. Immutable.
///
/// The table outlives the agent, so it keeps its own state, in sets that are used as flags. See
/// `docs/adr/0020-dns-inside-each-container.md`.
///
/// @param servers the addresses whose queries are redirected
/// @param fallback where queries to the first server go while the agent is down; null to leave them
///     unchanged
/// @param guarded the names that get no response while the agent is down, because Docker's response
/// could lead to the wrong container
public record ContainerDnsRules(
        List<IpAddress> servers, @Nullable IpAddress fallback, List<String> guarded) {
    private static final Logger LOG = System.getLogger(ContainerDnsRules.class.getName());

    public static final int DNS_PORT = 53;

    /// The address of Docker's embedded resolver. The agent binds it too, in every container.
    public static final IpAddress RESOLVER = IpAddress.parse("127.0.0.11");

    /// The agent's port: above the ephemeral range, and not 53, which the container may need.
    public static final int PORT = 61053;

    /// A datagram from the agent's socket to this port turns the redirect on.
    public static final int UP_PORT = PORT + 1;

    /// The same for turning it off.
    public static final int DOWN_PORT = PORT + 2;

    /// Queries from this address are the agent's own, and are not redirected.
    public static final IpAddress FORWARDER = IpAddress.parse("127.0.0.12");

    /// Only Docker's address: Docker itself sends to other servers from this namespace.
    public static final ContainerDnsRules DOCKER = forDocker(Set.of());

    private static final String TABLE = "warren_dns";
    private static final String DELETE =
            "table inet " + TABLE + "\ndelete table inet " + TABLE + "\n";

    /// Redirected queries have their own conntrack zone. Otherwise a reused source port would keep
    /// the destination that it had before the agent stopped or started. `socket transparent 0`
    /// matches if there is any socket. Bits 88 to 95 of a UDP packet end with the response code.
    /// Older kernels do not free the slot of a deleted element, hence the size of `wr_down`.
    /// The sets use `typeof` for the reason that [NftScript] gives.
    private static final String CHAINS =
            """
            set wr_down { typeof meta nfproto; flags dynamic; size 1024; }
            set wr_restarting { typeof meta nfproto; flags dynamic, timeout; timeout 4s; size 64; }
            set wr_uncertain { typeof meta nfproto; flags dynamic, timeout; timeout 5m; size 64; }
            chain wr_select {
                type filter hook output priority -310;
                $query ip daddr { $servers } ip saddr != $forwarder meta nfproto != @wr_down ct original zone set $port$unreachable
            }
            chain wr_redirect {
                type nat hook output priority -110;
                $query ct original zone $port dnat ip to $resolver:$port
                $fallback
            }
            chain wr_set_down {
                add @wr_down { meta nfproto }
                update @wr_restarting { meta nfproto }
                update @wr_uncertain { meta nfproto }
            }
            chain wr_check_socket {
                $check
            }
            chain wr_to_resolver {
                udp dport $port goto wr_check_socket
                tcp dport $port tcp flags & (syn | ack) == syn goto wr_check_socket
                udp sport $port udp dport $up delete @wr_down { meta nfproto }
                udp sport $port udp dport $down jump wr_set_down
                udp sport $port udp dport { $up, $down } drop
            }
            chain wr_bypassed_response {$guarded
                meta nfproto @wr_restarting @th,88,8 & 0x0f != 0 drop
                $servfail
            }
            chain wr_input {
                type filter hook input priority 110;
                ip daddr $resolver goto wr_to_resolver
                udp sport 53 ip saddr { $servers } ip daddr != $forwarder ct original zone != $port goto wr_bypassed_response
            }
            """;

    private static final String CHECK_SOCKET =
            "socket transparent 0 accept\njump wr_set_down\nmeta l4proto tcp drop";

    /// Replaces [#CHECK_SOCKET] on a kernel without that match. The kernel's error about a UDP
    /// query shows that the agent has died. Bits 240 to 255 are that query's destination port.
    private static final String UNREACHABLE =
            "\nicmp type destination-unreachable ip saddr $resolver @th,240,16 $port jump wr_set_down";

    private static final String SERVFAIL =
            "meta nfproto @wr_uncertain @th,88,8 & 0x0f == 3 @th,88,8 set 0x82 @th,48,16 set 0";

    public ContainerDnsRules {
        servers = List.copyOf(servers);
        guarded = List.copyOf(guarded);
    }

    /// @param guarded in lower case
    public static ContainerDnsRules forDocker(Set<String> guarded) {
        return new ContainerDnsRules(List.of(RESOLVER), null, guarded.stream().sorted().toList());
    }

    /// For a namespace without Docker's resolver. It covers the host's servers too: nerdctl passes
    /// only those, Podman lists them after ours, and musl takes whichever responds first.
    public static ContainerDnsRules forHostServers(List<IpAddress> hostServers) {
        return new ContainerDnsRules(
                Stream.concat(Stream.of(NodeNetwork.GATEWAY_IPV4), hostServers.stream()).toList(),
                hostServers.isEmpty() ? null : hostServers.getFirst(),
                List.of());
    }

    /// Also covers the servers of earlier rules: a container keeps its `resolv.conf` when a VPN or
    /// DHCP changes the host's.
    public ContainerDnsRules keeping(@Nullable ContainerDnsRules earlier) {
        if (earlier == null) {
            return this;
        }
        Stream<IpAddress> all = Stream.concat(earlier.servers.stream(), servers.stream());
        return new ContainerDnsRules(all.distinct().toList(), fallback, guarded);
    }

    /// Loads the table unless it is there already, which keeps an agent restart fast.
    ///
    /// @param nftables of that namespace
    public void install(NetworkNamespace namespace, Nftables nftables) throws IOException {
        install(Nft.SYSTEM, namespace, nftables);
    }

    void install(Nft nft, NetworkNamespace namespace, Nftables nftables) throws IOException {
        List<NftChain> present =
                nftables.chains().stream().filter(it -> it.table().equals(TABLE)).toList();
        if (nftables.hasRules(TABLE)
                && present.stream().map(NftChain::name).anyMatch(versionChain()::equals)) {
            return;
        }
        // A deletion waits for an RCU grace period, which a starting container should not.
        String prefix = present.isEmpty() ? "" : DELETE;
        try {
            load(nft, namespace, prefix, true);
        } catch (Tool.ExitException e) {
            if (NftFeature.ZONES.isMissing(nft)) {
                throw new ProblemException(RulesetProblems.zonesMissing(), e);
            }
            if (!NftFeature.SOCKETS.isMissing(nft)) {
                throw e;
            }
            load(nft, namespace, prefix, false);
        }
    }

    private void load(Nft nft, NetworkNamespace namespace, String prefix, boolean sockets)
            throws IOException {
        try {
            nft.loadIn(namespace, prefix + script(true, sockets));
        } catch (Tool.ExitException e) {
            // Recent kernels refuse to modify packets in a namespace that a user namespace owns.
            LOG.log(Level.DEBUG, "loading DNS rules without SERVFAIL reason={0}", e.getMessage());
            nft.loadIn(namespace, prefix + script(false, sockets));
        }
    }

    /// Whether the calling thread's namespace has the table, without which it may not track
    /// connections.
    public static boolean isLoaded() throws IOException {
        try (Nftables nftables = Nftables.open()) {
            return nftables.hasRules(TABLE);
        }
    }

    public static void remove(NetworkNamespace namespace) throws IOException {
        Nft.SYSTEM.loadIn(namespace, DELETE);
    }

    /// @param sockets whether the kernel has [NftFeature#SOCKETS]
    String script(boolean rewrite, boolean sockets) {
        return "table inet %s {\n%schain %s {\n}\n}\n"
                .formatted(TABLE, chains(rewrite, sockets), versionChain());
    }

    private String versionChain() {
        return "wr_version_" + Integer.toHexString(chains(true, true).hashCode());
    }

    private String chains(boolean rewrite, boolean sockets) {
        String bypass =
                "$query ip daddr { %s } dnat ip to %s"
                        .formatted(elements(servers.subList(0, 1)), fallback);
        return CHAINS.replace("$servfail", rewrite ? SERVFAIL : "")
                .replace("$check", sockets ? CHECK_SOCKET : "accept")
                .replace("$unreachable", sockets ? "" : UNREACHABLE)
                .replace(
                        "$guarded",
                        guarded.stream()
                                .map(ContainerDnsRules::dropResponse)
                                .distinct()
                                .collect(Collectors.joining()))
                .replace("$fallback", fallback == null ? "" : bypass)
                // The port comes first, because it spares all other packets a set lookup.
                .replace("$query", "th dport " + DNS_PORT + " meta l4proto { tcp, udp }")
                .replace("$servers", elements(servers))
                .replace("$forwarder", FORWARDER.toString())
                .replace("$resolver", RESOLVER.toString())
                .replace("$port", Integer.toString(PORT))
                .replace("$up", Integer.toString(UP_PORT))
                .replace("$down", Integer.toString(DOWN_PORT));
    }

    /// The gateway stands for all addresses of the resolver. Elements of a set must not overlap.
    private static String elements(List<IpAddress> servers) {
        return servers.stream()
                .filter(it -> !NodeNetwork.FURTHER_RESOLVERS.contains(it))
                .map(
                        it ->
                                it.equals(NodeNetwork.GATEWAY_IPV4)
                                        ? it + ", " + NodeNetwork.FURTHER_RESOLVERS
                                        : it.toString())
                .collect(Collectors.joining(", "));
    }

    /// Compares the first eight bytes of the question, which starts at bit 160 of a UDP packet: the
    /// length of the first label, and its first letters in either case.
    private static String dropResponse(String name) {
        String label = name.split("[.]", 2)[0];
        long value = (long) label.length() << 56;
        long mask = 0xffL << 56;
        for (int i = 0; i < Math.min(label.length(), Long.BYTES - 1); i++) {
            char each = label.charAt(i);
            long bits = each >= 'a' && each <= 'z' ? 0xdf : 0xff;
            mask |= bits << (48 - 8 * i);
            value |= (each & bits) << (48 - 8 * i);
        }
        return "\n@th,160,64 & 0x%016x == 0x%016x drop".formatted(mask, value);
    }
}
