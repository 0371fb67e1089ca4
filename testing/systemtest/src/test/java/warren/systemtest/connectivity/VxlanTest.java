// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Capture;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.systemtest.Dist;
import warren.systemtest.SteadyPing;

/// A LAN that two of three nodes trust: which traffic crosses it unencrypted, and which never does.
///
///     ca 10.100.0.2 ── a 10.9.0.1 ─┐ trusts it by `warren trust`
///     cb 10.100.0.3 ── b 10.9.0.2 ─┤ trusts it by its configuration
///     cc 10.100.0.4 ── c 10.9.0.3 ─┤
///              stranger 10.9.0.9 ──┘
@Tag("root")
final class VxlanTest {
    private static final String LAN = "10.9.0.0/24";
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";
    private static final String CC = "10.100.0.4";

    /// Pings are identified by their payload, which is readable if unencrypted.
    private static final String TO_B = "to-b-in-clear";

    private static final String TO_C = "to-c-in-clear";

    private static final String DROPPED =
            "nft list chain inet warren wr_vxlan_forged | sed -n 's/.*packets \\([0-9]*\\) .*/\\1/p'";

    private static final String ARRIVED =
            "ip netns exec ca nstat -asz IcmpInEchos | awk '/Echos/ {print $2}'";

    /// Packets that begin with VXLAN's flags. Nodes also send probes to this port.
    private static final String VXLAN = "udp port 4789 and udp[8] = 8";

    /// An empty capture has only its header.
    private static final int EMPTY_CAPTURE = 24;

    /// Reports a path MTU of 600 to b (RFC 792, and RFC 1191 section 4). Quotes a VXLAN packet from
    /// a.
    private static final String FRAGMENTATION_NEEDED =
            """
            $quoted = pack("C2n3C2n a4 a4 n4 N2", 69, 0, 1400, 1, 0, 64, 17, 0,
                inet_aton("10.9.0.1"), inet_aton("10.9.0.2"), 700, 4789, 1380, 0,
                0x08000000, $ARGV[0] << 8);
            $message = pack("C2n3", 3, 4, 0, 0, 600) . $quoted;
            $sum = unpack("%32n*", $message);
            substr($message, 2, 2) = pack("n", ~(($sum & 0xffff) + ($sum >> 16)));
            socket(S, AF_INET, SOCK_RAW, 1);
            send(S, $message, 0, sockaddr_in(0, inet_aton("10.9.0.1"))) or die $!;
            """;

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode c;
    private static Machine stranger;

    @BeforeAll
    static void threeNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        c = Dist.node(lan, "c", 3);
        stranger = lan.machine("stranger", 9);
        b.machine()
                .write(
                        "/etc/warren/agent.conf",
                        WarrenNode.CONFIGURATION + "trust = " + LAN + "\n");
        for (WarrenNode node : List.of(a, b)) { // as on RHEL
            node.machine()
                    .sh(
                            "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.default.rp_filter=1");
        }
        a.init();
        b.join(a);
        c.join(a);
        // VXLAN must be used even if WireGuard has another endpoint for the peer, here IPv6.
        String key = b.json("status").at("/node/publicKey").asString();
        a.machine().sh("wg set wg0 peer " + key + " endpoint [fd09::2]:51820");
        a.container("ca", CA);
        b.container("cb", CB);
        c.container("cc", CC);
        a.awaitPing("ca", CB);
        a.awaitPing("ca", CC);
        Capture capture = new Capture(lan, VXLAN);
        a.awaitPing("ca", CB);
        assertEquals(
                EMPTY_CAPTURE, capture.stop(_ -> true).length, "one node alone trusts the LAN");
        trust();
    }

    private static void trust() {
        a.warren("trust", LAN).orFail();
        awaitPath(a, "b", "vxlan");
        awaitPath(b, "a", "vxlan");
    }

    private static void awaitPath(WarrenNode from, String to, String path) {
        from.await(
                to + " is reached by way of " + path,
                agent ->
                        agent.peers().stream()
                                .anyMatch(
                                        peer ->
                                                peer.name().equals(to)
                                                        && peer.path().equals(path)));
    }

    @Test
    void packetsAreReadableOnlyBetweenNodesThatBothTrustTheLan() {
        Capture capture = new Capture(lan, "udp");
        ping(CB, TO_B);
        ping(CC, TO_C);
        byte[] pcap = capture.stop(all -> contains(all, TO_B));
        assertTrue(contains(pcap, TO_B));
        assertFalse(contains(pcap, TO_C));
        assertEquals(List.of("b"), unencrypted(a));
        String trust = a.warren("trust").orFail().out();
        assertTrue(trust.contains("not trusted by c:"), trust);
        assertEquals(List.of("a"), unencrypted(b));
        assertEquals(List.of(), unencrypted(c));
        a.assertReaches("ca", ipv6OfCb());
    }

    private static String ipv6OfCb() {
        return b.machine()
                .sh("ip -n cb -6 -o addr show dev eth0 scope global")
                .replaceFirst("(?s).*inet6 ([^/]*)/.*", "$1");
    }

    @Test
    void removedNeighbourEntriesAreRecreated() {
        String neighbours = "ip -6 neigh show dev wrvx nud permanent";
        String before = a.machine().sh(neighbours);
        assertFalse(before.isEmpty());
        a.machine().sh("ip -6 neigh flush dev wrvx nud permanent");
        Await.until( // sooner than the periodic pass
                "the neighbours are back",
                Duration.ofSeconds(10),
                () -> a.machine().sh(neighbours).equals(before));
    }

    /// udev applies the host's sysctl settings to each new link, possibly after the agent has.
    @Test
    void aReversePathFilterThatBecomesStrictAgainIsLoosened() {
        String settings = "net.ipv4.conf.wg0.rp_filter net.ipv4.conf.wrvx.rp_filter";
        a.machine().sh("for each in " + settings + "; do sysctl -qw $each=1; done");
        Await.until(
                "both filters are loose",
                Duration.ofSeconds(10),
                () -> a.machine().sh("sysctl -n " + settings).strip().equals("2\n2"));
        assertEquals("1", a.machine().sh("sysctl -n net.ipv4.conf.all.rp_filter").strip());
    }

    /// The fail-closed filter must remove its mark, or the host's routing rules would see it. The
    /// host's own packets take the normal path.
    @Test
    void vxlanPacketsCarryNoMark() {
        a.machine()
                .sh(
                        "nft 'table inet own { chain out { type filter hook output priority 0; udp dport 4789 meta mark != 0 drop; }; }'");
        try {
            a.machine().run("ping", "-c1", "-W2", CB).orFail();
        } finally {
            a.machine().sh("nft delete table inet own");
        }
    }

    /// The firewall accepts new flows, but no untracked datagrams.
    @Test
    void passesAStatefulFirewall() {
        String firewall =
                """
                table inet fw {
                  chain input {
                    type filter hook input priority 0; policy drop;
                    ct state established,related accept
                    iifname { lo, wg0 } accept
                    meta l4proto icmpv6 accept
                    ct state new udp dport { 51820, 4789 } accept
                  }
                }
                """;
        b.machine().runWithInput(firewall, "nft", "-f", "-").orFail();
        try {
            a.assertReaches("ca", CB);
            awaitPath(a, "b", "vxlan");
        } finally {
            b.machine().sh("nft delete table inet fw");
        }
    }

    private static List<String> unencrypted(WarrenNode node) {
        return node.json("status")
                .at("/unencrypted")
                .valueStream()
                .map(it -> it.asString())
                .toList();
    }

    @Test
    void revokingTrustStopsCleartext() {
        SteadyPing ping = new SteadyPing(a, "ca", CB);
        a.warren("trust", LAN, "--remove").orFail();
        Capture sent = new Capture(lan, VXLAN + " and src host 10.9.0.1");
        awaitPath(b, "a", "direct");
        Capture any = new Capture(lan, VXLAN);
        a.awaitPing("ca", CB);
        int lost = ping.unanswered().size();
        assertTrue(lost < 100, lost + " pings without an answer, 50 ms each");
        assertEquals(EMPTY_CAPTURE, sent.stop(_ -> true).length);
        assertEquals(EMPTY_CAPTURE, any.stop(_ -> true).length);
        assertFalse(a.machine().succeeds("ip", "link", "show", "wrvx"));

        SteadyPing back = new SteadyPing(a, "ca", CB);
        trust();
        assertEquals(List.of(), back.unanswered(), "pings lost on the way back to VXLAN");
    }

    /// Spoofs b's container towards a's, from a device with the cluster's VNI.
    @Test
    void dropsSpoofedVxlanButNotOtherVnis() {
        String number = device("vxlan id");
        String mac = device("link/ether");
        stranger.sh(
                """
                ip link add forged type vxlan id %s dstport 4789 remote 10.9.0.1
                ip link set forged up; ip addr add %s/32 dev forged; ip route add %s dev forged
                ip neigh add %s lladdr %s dev forged
                ip link add other type vxlan id 4242 dstport 4789 remote 10.9.0.1
                ip addr add 172.31.0.9/24 dev other; ip link set other up
                """
                        .formatted(number, CB, CA, CA, mac));
        a.machine()
                .sh(
                        "ip link add other type vxlan id 4242 dstport 4789 remote 10.9.0.9;"
                                + " ip addr add 172.31.0.1/24 dev other; ip link set other up");
        Await.until(
                "the ruleset, whose counters restart, covers the new link",
                () -> a.machine().sh("nft list table inet warren").contains("\"other\""));
        long dropped = count(DROPPED);
        long arrived = count(ARRIVED);
        stranger.run("ping", "-c3", "-i0.2", "-W0.2", CA);
        assertTrue(count(DROPPED) >= dropped + 3);
        assertEquals(arrived, count(ARRIVED));
        stranger.sh("ping -c1 -W5 172.31.0.1");
        // These devices would keep sending router solicitations into the captures of other tests.
        stranger.sh("ip link delete forged; ip link delete other");
        a.machine().sh("ip link delete other");
        Await.until(
                "the ruleset is reloaded, before another test reads its counters",
                () -> !a.machine().sh("nft list table inet warren").contains("\"other\""));
    }

    /// The host would send everything to b in fragments for ten minutes.
    @Test
    void spoofedIcmpDoesNotLowerMtu() {
        String number = device("vxlan id");
        stranger.run("perl", "-MSocket", "-e", FRAGMENTATION_NEEDED, number).orFail();
        stranger.sh("ping -c1 -W5 10.9.0.1"); // so the message has arrived
        String route = a.machine().sh("ip route get 10.9.0.2");
        assertFalse(route.contains("mtu"), route);
    }

    @Test
    @Tag("long")
    void usesTheTunnelWhenVxlanIsBlocked() {
        b.machine()
                .sh(
                        """
                        nft 'add table ip wall'
                        nft 'add chain ip wall inbound { type filter hook input priority 0; }'
                        nft 'add rule ip wall inbound udp dport 4789 drop'
                        """);
        try {
            awaitPath(a, "b", "direct");
            awaitPath(b, "a", "vxlan");
            a.awaitPing("ca", CB);
            a.awaitProblem("UDP 4789 to b is blocked");
            assertFalse(reachesOverIpv6("fib saddr . mark . iif oif missing"), "strict");
            assertTrue(reachesOverIpv6("fib saddr . mark oif missing"), "loose");
        } finally {
            b.machine().sh("nft delete table ip wall");
        }
        awaitPath(a, "b", "vxlan");
        a.awaitPing("ca", CB);
    }

    @Test
    @Tag("long")
    void usesTheTunnelWhenAFilterPassesProbesButNotVxlan() {
        lan.bridge()
                .sh(
                        "nft 'table bridge wall { chain wall { type filter hook forward priority 0;"
                                + " udp dport 4789 @th,64,8 8 drop; }; }'");
        try {
            awaitPath(a, "b", "direct");
            awaitPath(b, "a", "direct");
            a.awaitPing("ca", CB);
            a.awaitProblem("UDP 4789 to b is blocked");
        } finally {
            lan.bridge().sh("nft delete table bridge wall");
        }
        trustAgain();
    }

    /// Ends the backoff, which would outlast the other tests.
    private static void trustAgain() {
        a.warren("trust", LAN, "--remove").orFail();
        b.await("it has no problem", agent -> agent.status().problems().isEmpty());
        Await.until(
                "b has no VXLAN peer", () -> !b.machine().succeeds("ip", "link", "show", "wrvx"));
        trust();
    }

    /// Pings while both nodes drop IPv6 packets that match, as firewalld's `IPv6_rpfilter` does.
    /// Like firewalld, the table has a forward chain, which turns the fast path off.
    private static boolean reachesOverIpv6(String match) {
        String filter =
                """
                table inet rpfilter {
                  chain prerouting {
                    type filter hook prerouting priority filter + 10
                    icmpv6 type { nd-router-advert, nd-neighbor-solicit } accept
                    meta nfproto ipv6 %s drop
                  }
                  chain forward {
                    type filter hook forward priority filter + 10
                    ct state established accept
                  }
                }
                """
                        .formatted(match);
        List<Machine> both = List.of(a.machine(), b.machine());
        both.forEach(machine -> machine.runWithInput(filter, "nft", "-f", "-").orFail());
        try {
            List.of(a, b)
                    .forEach(
                            node ->
                                    node.await(
                                            "the ruleset applies",
                                            agent -> !agent.fastPath().active()));
            return a.inContainer("ca", "ping", "-c1", "-W3", ipv6OfCb()).exit() == 0;
        } finally {
            both.forEach(machine -> machine.sh("nft delete table inet rpfilter"));
        }
    }

    /// A program on b that is not root, and then root on b, send what b's device would.
    @Test
    void onlyTheDeviceSendsAndOnlyForOwnContainers() {
        long dropped = count(DROPPED);
        long arrived = count(ARRIVED);
        sendByHand(CB);
        Await.until("it is dropped", () -> count(DROPPED) > dropped);
        b.machine()
                .sh(
                        """
                        nft 'add table ip ports'
                        nft 'add chain ip ports outbound { type filter hook output priority 0; }'
                        nft 'add rule ip ports outbound udp dport 4789 udp sport set 1024'
                        """);
        long unprivileged = count(DROPPED);
        sendByHand(CB);
        Await.until(
                "it is counted", () -> count(DROPPED) > unprivileged || count(ARRIVED) > arrived);
        assertEquals(arrived, count(ARRIVED), "any user may bind port 1024");
        b.machine().sh("nft 'add rule ip ports outbound udp dport 4789 udp sport set 1023'");
        sendByHand(CB);
        Await.until("a port of root's passes", () -> count(ARRIVED) > arrived);
        long before = count(DROPPED);
        sendByHand(CC);
        Await.until("it is dropped", () -> count(DROPPED) > before);
        assertEquals(arrived + 1, count(ARRIVED));
        b.machine().sh("nft delete table ip ports");
    }

    /// Sends a ping to a's container in VXLAN from a socket on b.
    private static void sendByHand(String source) {
        int number = Integer.parseInt(device("vxlan id"));
        String mac = device("link/ether").replace(":", "");
        HexFormat hex = HexFormat.of();
        byte[] ip = hex.parseHex("4500001c000000004001" + "0000" + address(source) + address(CA));
        byte[] icmp = hex.parseHex("0800000000010001");
        ByteBuffer.wrap(ip).putShort(10, checksum(ip));
        ByteBuffer.wrap(icmp).putShort(2, checksum(icmp));
        String frame = mac + "020000000001" + "0800" + hex.formatHex(ip) + hex.formatHex(icmp);
        String escaped = ("08000000%06x00".formatted(number) + frame).replaceAll("(..)", "\\\\x$1");
        b.machine().sh("/usr/bin/printf '" + escaped + "' >/run/ping");
        b.machine().run("bash", "-c", "cat /run/ping >/dev/udp/10.9.0.1/4789").orFail();
    }

    /// The value after `words` in the `ip link` output for a's VXLAN device.
    private static String device(String words) {
        String all = a.machine().sh("ip -d -o link show wrvx");
        return all.replaceFirst("(?s).* " + words + " (\\S+) .*", "$1");
    }

    private static String address(String text) {
        return HexFormat.of().formatHex(IpAddress.parse(text).toBytes());
    }

    /// RFC 1071, of an even number of bytes.
    private static short checksum(byte[] bytes) {
        int sum = 0;
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            sum += in.getShort() & 0xffff;
        }
        return (short) ~((sum & 0xffff) + (sum >>> 16));
    }

    private static long count(String command) {
        return Long.parseLong(a.machine().sh(command).strip());
    }

    private static void ping(String address, String words) {
        String pattern = HexFormat.of().formatHex(words.getBytes(StandardCharsets.US_ASCII));
        a.inContainer("ca", "ping", "-c2", "-i0.2", "-W5", "-p", pattern, address).orFail();
    }

    private static boolean contains(byte[] pcap, String words) {
        return new String(pcap, StandardCharsets.ISO_8859_1).contains(words);
    }
}
