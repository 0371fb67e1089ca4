// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Capture;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// Attacks on the overlay network that do not touch the encryption: by an outsider on the LAN, by a
/// container, and by a member through the tunnel; also traffic while the tunnel is down. The tests
/// count the packets that arrive, whether or not a reply comes back.
///
///     cz  10.100.0.4 ─┐
///     ca  10.100.0.2 ─┴ a 10.9.0.1 ─┐
///     lan 172.31.0.2 ─┘             ├─ lan ─ outsider 10.9.0.9, the default gateway
///     cb  10.100.0.3 ── b 10.9.0.2 ─┘
@Tag("root")
final class GuardedOverlayTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";
    private static final String CZ = "10.100.0.4";

    /// How long to wait for a reply that must not come. The tests also count the packets that
    /// arrive.
    private static final String SHORT_WAIT = "-W0.3";

    /// Pings ca with a loose source route (RFC 791) via a, which `ping` may not do.
    private static final String SOURCE_ROUTED_PING =
            """
            socket(S, AF_INET, SOCK_RAW, 1);
            setsockopt(S, 0, 4, pack("C8", 1, 131, 7, 4, 10, 9, 0, 1)) or die $!;
            send(S, pack("n4", 0x0800, 0xf7ff, 0, 0), 0, sockaddr_in(0, inet_aton("%s"))) or die $!;
            """
                    .formatted(CA);

    /// Sends a datagram to the outsider from the port of the node's tunnel.
    private static final String SEND_FROM_TUNNEL_PORT =
            """
            socket(S, AF_INET, SOCK_DGRAM, 17);
            bind(S, sockaddr_in(51820, INADDR_ANY)) or die $!;
            send(S, "hello", 0, sockaddr_in(7, inet_aton("10.9.0.9"))) or die $!;
            """;

    private static final String NFT = Command.run("sh", "-c", "command -v nft").out().strip();
    private static final String EVERY_NFT =
            Command.run("bash", "-c", "type -aP nft | xargs -d '\\n' realpath | sort -u")
                    .out()
                    .strip();
    private static final String HIDE_NFT =
            EVERY_NFT.replaceAll(".+", "mount --bind /dev/null '$0'");
    private static final String SHOW_NFT = EVERY_NFT.replaceAll(".+", "umount '$0'");

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine outsider;
    private static String nodeA;
    private static String nodeB;
    private static String ca6;
    private static String cb6;
    private static String cz6;

    @BeforeAll
    static void twoNodesAndAnOutsider() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        outsider = lan.gateway("outsider", 9);
        for (WarrenNode node : List.of(a, b)) {
            // As on Docker or permissive hosts: forwarding enabled, no reverse path filter.
            node.machine()
                    .sh(
                            "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0"
                                    + " net.ipv6.conf.all.forwarding=1"
                                    + " net.ipv4.conf.all.accept_source_route=1"
                                    + " net.ipv4.conf.eth0.rp_filter=0"
                                    + " net.ipv4.conf.default.rp_filter=0");
        }
        a.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION + "serve = 9100\n");
        a.startAgent();
        a.machine().sh(HIDE_NFT);
        Command.Result refused = a.warren("init", "--name", "a");
        a.machine().sh(SHOW_NFT);
        assertNotEquals(0, refused.exit());
        assertTrue(refused.err().contains("install nftables"), refused.toString());
        a.warren("init", "--name", "a").orFail();
        b.join(a);
        a.container("ca", CA);
        a.container("cz", CZ);
        b.container("cb", CB);
        a.machine()
                .sh(
                        "ip netns add lan; ip link add vlan type veth peer name eth0 netns lan;"
                                + " ip addr add 172.31.0.1/24 dev vlan; ip link set vlan up;"
                                + " ip -n lan addr add 172.31.0.2/24 dev eth0;"
                                + " ip -n lan link set eth0 up;"
                                + " ip -n lan route add default via 172.31.0.1");
        nodeA = a.json("status").at("/node/address").asString();
        nodeB = b.json("status").at("/node/address").asString();
        ca6 = global(a, "-n ca", "eth0");
        cb6 = global(b, "-n cb", "eth0");
        cz6 = global(a, "-n cz", "eth0");
        a.awaitPing("ca", CB);
        a.awaitPing("ca", cb6);
    }

    @Test
    void anOutsiderOnTheLanReachesNeitherContainersNorNodeAddresses() {
        outsider.sh(
                "ip route add 10.100.0.0/16 via 10.9.0.1; ip route add %s via fd09::1; ip route add %s via fd09::1"
                        .formatted(prefix(nodeB), prefix(ca6)));
        long before = arrived();
        for (String target : List.of(CA, CB, ca6, cb6, nodeA, nodeB)) {
            ping(outsider, SHORT_WAIT, target);
        }
        // With a source route, which the container also accepts.
        a.inContainer("ca", "sysctl", "-qw", "net.ipv4.conf.all.accept_source_route=1").orFail();
        outsider.run("perl", "-MSocket", "-e", SOURCE_ROUTED_PING).orFail();
        // With source addresses of the overlay network, which the other node would accept.
        outsider.sh("ip addr add %s dev lo; ip addr add %s dev lo".formatted(CZ, nodeA));
        ping(outsider, SHORT_WAIT, "-I", CZ, CA);
        ping(outsider, SHORT_WAIT, "-I", CZ, CB);
        ping(outsider, SHORT_WAIT, "-I", nodeA, nodeB);
        assertEquals(before, arrived());
        outsider.sh("ip addr flush dev lo scope global");
    }

    /// The resolver's address is on the host, and a neighbour may send to any address.
    @Test
    void anOutsiderCannotQueryTheResolver() {
        String[] query = "dig +short +time=1 +tries=1 @169.254.1.1 ca".split(" ");
        a.await("it answers a container", _ -> a.inContainer("ca", query).out().contains(CA));
        outsider.sh("ip route replace 169.254.1.1 via 10.9.0.1");
        assertEquals(9, outsider.run(query).exit(), "dig's status for no reply");
        // The resolver would not answer a stranger either, but it must not even see the query.
        String rules = a.machine().sh("nft list chain inet warren wr_prerouting");
        assertTrue(rules.matches("(?s).*dport 53 counter packets [1-9].*"), rules);
    }

    @Test
    void aContainerReachesNoNodeAddress() {
        long before = arrived();
        List.of(nodeA, nodeB).forEach(it -> a.inContainer("ca", "ping", "-c1", SHORT_WAIT, it));
        assertEquals(before, arrived());
    }

    @Test
    void membersCannotReachANodesLanOrBridges() {
        long before = echoes(a, "lan");
        assertTrue(ping(a.machine(), "172.31.0.2"));
        assertEquals(before + 1, echoes(a, "lan"));
        b.stopAgent("KILL"); // an honest agent would remove these allowed IPs
        b.machine()
                .sh(
                        "wg set wg0 peer $(wg show wg0 peers) allowed-ips"
                                + " $(wg show wg0 allowed-ips | cut -f2 | tr ' ' ,),172.31.0.0/24;"
                                + " ip route add 172.31.0.0/24 dev wg0");
        b.inContainer("cb", "ping", "-c2", "-i0.2", "-W1", "172.31.0.2");
        assertEquals(before + 1, echoes(a, "lan"));
        b.machine().sh("ip route del 172.31.0.0/24");
        b.startAgent();
        b.awaitPing("cb", CA);
    }

    /// Their own node's nftables ruleset, which would also stop them, is deleted.
    @Test
    void containersOfAHostileMemberReachNoNodeAddress() {
        b.stopAgent("KILL");
        b.machine().sh("nft delete table inet warren");
        long before = echoes(a, null);
        b.inContainer("cb", "ping", "-c1", SHORT_WAIT, nodeA);
        assertEquals(before, echoes(a, null));
        b.startAgent();
        b.awaitPing("cb", CA);
    }

    @Test
    void containersConnectOnlyToAllowedHostPorts() {
        String host =
                a.machine()
                        .sh("ip -4 -o addr show dev wg0 | sed 's/.* inet //; s/[/ ].*//'")
                        .strip();
        String host6 = global(a, "", "wg0 to " + prefix(ca6));
        for (int port : List.of(22, 9100)) {
            a.machine().sh("iperf3 --server --daemon --port " + port);
        }
        for (String address : List.of(host, host6)) {
            for (WarrenNode node : List.of(a, b)) {
                String container = node == a ? "ca" : "cb";
                assertTrue(connects(node, container, address, 9100), address);
                assertFalse(connects(node, container, address, 22), address);
                node.inContainer(container, "ping", "-c1", address).orFail();
            }
            assertTrue(a.machine().succeeds("bash", "-c", connect(address, 22)), "itself");
        }
        for (String address : List.of("169.254.1.1", "fe80::1%eth0", "10.9.0.1")) {
            assertTrue(connects(a, "ca", address, 9100), address);
            assertFalse(connects(a, "ca", address, 22), address);
        }
        a.machine().sh("pkill iperf3");
    }

    private static boolean connects(WarrenNode node, String container, String address, int port) {
        return node.inContainer(container, "bash", "-c", connect(address, port)).exit() == 0;
    }

    private static String connect(String address, int port) {
        return "</dev/tcp/%s/%d".formatted(address, port);
    }

    /// The kernel's rate limit would allow only a few ICMP errors for the 30 connections.
    @Test
    void connectionsToAnUnusedAddressAreRefusedOnlyWithinItsNetwork() {
        b.container("gone", null);
        List<String> unused =
                Manual.find(
                        "inet6? ([^/ ]+)", b.machine().sh("ip -n gone address show scope global"));
        assertEquals(2, unused.size());
        a.awaitPing("ca", unused.getFirst());
        b.warren("detach", "gone").orFail();
        b.container("isolated", "10.100.200.2");
        for (String address : unused) {
            assertEquals(30, refusals(a, "ca", address, 60), address);
            assertEquals(30, refusals(b, "cb", address, 60), address);
            assertEquals(0, refusals(b, "isolated", address, 1), address);
        }
        b.warren("detach", "isolated").orFail();
    }

    private static int refusals(WarrenNode node, String container, String address, int seconds) {
        String script =
                "for i in {1..30}; do LC_ALL=C timeout %d bash -c '%s' & done; wait"
                        .formatted(seconds, connect(address, 80));
        return Manual.find(
                        "(connect: Connection refused)",
                        node.inContainer(container, "bash", "-c", script).err())
                .size();
    }

    @Test
    void addressSpoofingIsBlocked() {
        a.machine().sh("sysctl -qw net.ipv4.conf.all.rp_filter=2");
        String host = global(a, "", "wg0 to " + prefix(ca6)); // the node's address in the overlay
        long before = arrived();
        assertEquals(0, a.inContainer("ca", "ping", "-c1", CB).exit());
        assertEquals(0, a.inContainer("ca", "ping", "-c1", host).exit());
        assertEquals(before + 2, arrived());
        forge(CZ, CB); // a neighbour's address, to another node
        forge(cz6, cb6);
        forge(cz6, host); // the same to its own node
        forge(nodeB, host);
        forge(ca6, nodeA); // no container may reach node addresses
        forge(ca6, nodeB);
        assertEquals(before + 2, arrived());
    }

    private static void forge(String source, String target) {
        a.machine().sh("ip -n ca addr add %s dev eth0 nodad || true".formatted(source));
        a.inContainer("ca", "ping", "-c1", SHORT_WAIT, "-I", source, target);
        if (!source.equals(ca6)) {
            a.machine().sh("ip -n ca addr del %s dev eth0".formatted(source));
        }
    }

    /// A node that does not know this one yet would mistake it for the tunnel.
    @Test
    void aContainerDoesNotSendFromTheTunnelsPort() {
        Capture seen = new Capture(lan, "udp and dst port 7");
        a.inContainer("ca", "perl", "-MSocket", "-e", SEND_FROM_TUNNEL_PORT).orFail();
        byte[] pcap = seen.stop(it -> it.length > 24);
        // After the pcap file, pcap record, Ethernet and IPv4 headers.
        int port = ByteBuffer.wrap(pcap).getShort(24 + 16 + 14 + 20) & 0xffff;
        assertTrue(port >= 32768 && port < 49152, () -> "" + port);
    }

    /// Rules like Docker's: published ports, and containers on their own bridges.
    @Test
    void bridgesAndPublishedPortsKeepWorking() {
        a.machine()
                .sh(
                        """
                        nft -f - <<RULES
                        table ip docker {
                          chain inbound {
                            type nat hook prerouting priority dstnat;
                            ip daddr 10.9.0.1 icmp type echo-request dnat to 10.100.0.2
                          }
                          chain outbound {
                            type nat hook postrouting priority srcnat;
                            ip saddr { 10.100.0.0/16, 172.31.0.0/24 } oifname eth0 masquerade
                          }
                        }
                        RULES
                        """);
        long before = echoes(a, "ca");
        assertTrue(ping(outsider, "10.9.0.1"));
        assertEquals(0, a.inContainer("cz", "ping", "-c1", "-W1", "10.9.0.1").exit(), "hairpin");
        assertEquals(0, a.inContainer("lan", "ping", "-c1", "-W1", "10.9.0.1").exit(), "bridge");
        assertEquals(before + 3, echoes(a, "ca"));
        assertEquals(0, a.inContainer("ca", "ping", "-c1", "-W1", "10.9.0.9").exit());
        assertEquals(0, a.inContainer("lan", "ping", "-c1", "-W1", "10.9.0.9").exit());
        a.machine().sh("nft delete table ip docker");
    }

    /// Includes the gossip that distributes a new secret.
    @Test
    void nothingLeavesInClearWhileTheTunnelIsDown() {
        Capture clear =
                new Capture(
                        lan,
                        "net 10.100.0.0/16 or ip6 net %s or ip6 net %s"
                                .formatted(prefix(nodeA), prefix(ca6)));
        Running[] pings = {
            pinging("ip netns exec ca ping -i0.02 " + CB),
            pinging("ip netns exec ca ping -i0.02 " + cb6),
            pinging("ping -i0.02 " + nodeB),
            pinging("ping -i0.02 " + CB)
        };
        try {
            for (int kill = 0; kill < 3; kill++) {
                a.machine().sh("kill -KILL $(pgrep -f '[W]ireguardMain')");
                a.warren("secret", "rotate", "--timeout", "1");
                a.awaitPing("ca", CB);
            }
        } finally {
            List.of(pings).forEach(ping -> ping.signal("INT"));
        }
        byte[] pcap = clear.stop(_ -> true);
        assertEquals(24, pcap.length, "the capture holds packets besides its header");
    }

    /// A foreign route bypasses the tunnel. Only the nftables ruleset stops its packets.
    @Test
    void nothingLeavesInClearByAnotherRoute() {
        Capture clear = new Capture(lan, "net 10.100.0.0/16");
        a.machine().sh("ip route add %s/32 via 10.9.0.9".formatted(CB));
        a.inContainer("ca", "ping", "-c1", SHORT_WAIT, CB);
        ping(a.machine(), SHORT_WAIT, CB);
        a.machine().sh("ip route del %s/32".formatted(CB));
        assertEquals(24, clear.stop(_ -> true).length, "the capture holds packets");
    }

    /// Masquerading skips packets that conntrack does not track.
    @Test
    void anUntrackedPacketDoesNotLeaveWithItsOverlayAddress() {
        Capture clear = new Capture(lan, "net 10.100.0.0/16");
        a.machine()
                .sh(
                        """
                nft 'add table ip untracked
                     add chain ip untracked outgoing { type filter hook output priority -300; }
                     add rule ip untracked outgoing ip daddr 10.9.0.9 notrack'
                """);
        try {
            String own =
                    a.machine()
                            .sh("ip -4 -brief address show wg0 | grep -o '10[.]100[.0-9]*'")
                            .strip();
            a.machine().run("ping", "-c1", SHORT_WAIT, "-I", own, "10.9.0.9");
        } finally {
            a.machine().sh("nft delete table ip untracked");
        }
        assertEquals(24, clear.stop(_ -> true).length, "the capture holds packets");
    }

    private static Running pinging(String command) {
        return a.machine().start(a.machine().file("/run/pings.log"), command.split(" "));
    }

    /// The periodic pass runs every 30 s, so it cannot account for consecutive faster repairs.
    @Test
    void aFlushedRulesetIsRestoredBeforeThePeriodicPass() {
        for (int i = 0; i < 3; i++) {
            Duration took = Duration.ofNanos(nanosUntilRepaired());
            assertTrue(took.toSeconds() < 20, took::toString);
        }
        // A flush in the middle of a repair makes the agent take its links down until the next one.
        a.awaitPing("ca", CB);
        a.awaitHealthy();
    }

    private static long nanosUntilRepaired() {
        a.machine().sh("nft flush ruleset");
        long flushed = System.nanoTime();
        Await.until(
                "the guard is back",
                Duration.ofMinutes(1),
                () -> a.machine().run("nft", "list", "table", "inet", "warren").exit() == 0);
        return System.nanoTime() - flushed;
    }

    @Test
    void missingNftRulesetBlocksForwardingAndIsReported() {
        a.machine().sh("cp " + NFT + " /run/warren/nft; " + HIDE_NFT);
        a.machine().sh("/run/warren/nft flush ruleset");
        a.awaitProblem("install nftables");
        assertEquals("", a.machine().sh("ip -o link show up | grep -E ' (wg0|wr)' || true"));
        a.machine().sh(SHOW_NFT);
        a.awaitPing("ca", CB);
        a.awaitHealthy();
    }

    private static boolean ping(Machine from, String... arguments) {
        String line = "ping -c1 -W1 " + String.join(" ", arguments);
        return from.run(line.split(" ")).exit() == 0;
    }

    /// How many pings have arrived anywhere in the overlay network.
    private static long arrived() {
        return echoes(a, null)
                + echoes(b, null)
                + echoes(a, "ca")
                + echoes(a, "cz")
                + echoes(b, "cb");
    }

    private static long echoes(WarrenNode node, String container) {
        if (container == null) {
            return hostEchoes(node);
        }
        String where = "ip netns exec " + container + " ";
        return node.machine()
                .sh(where + "nstat -asz IcmpInEchos Icmp6InEchos | awk '/Echos/ {print $2}'")
                .lines()
                .mapToLong(Long::parseLong)
                .sum();
    }

    /// Counts behind all filters, and leaves out the agents' own path checks by their identifier.
    private static long hostEchoes(WarrenNode node) {
        String script =
                """
    nft list table inet echoes >/dev/null 2>&1 || nft 'table inet echoes {
      chain arrived {
        type filter hook input priority 2000;
        icmp type echo-request counter;
        icmpv6 type echo-request icmpv6 id != 0x5772 counter;
      };
    }'
    nft list table inet echoes | grep -o 'packets [0-9]*' | cut -d' ' -f2
    """;
        List<String> counts = node.machine().sh(script).lines().toList();
        assertEquals(2, counts.size(), counts::toString);
        return counts.stream().mapToLong(Long::parseLong).sum();
    }

    private static String global(WarrenNode node, String options, String link) {
        return node.machine()
                .sh(
                        "ip %s -6 -o addr show dev %s scope global | sed 's,.*inet6 ,,; s,/.*,,'"
                                .formatted(options, link))
                .strip()
                .lines()
                .findFirst()
                .orElseThrow();
    }

    /// The cluster's /48 prefix that contains the address.
    private static String prefix(String address) {
        return String.join(":", List.of(address.split(":")).subList(0, 3)) + "::/48";
    }
}
