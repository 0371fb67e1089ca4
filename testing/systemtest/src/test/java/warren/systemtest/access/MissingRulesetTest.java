// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.UdpKnock;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// What stops traffic after a flush of nftables, while no agent runs to repair anything. Each
/// receiver records the senders that get through: `db` has an access rule, and the LAN's gateway
/// and `b` itself must hear nothing from the overlay network.
///
///                    web, stranger ── a ─┬─ gateway
///     db, stranger, vault (internal) ── b ─┘
@Tag("root")
@Scenario
final class MissingRulesetTest {
    private static final String DB = "10.100.0.5";
    private static final String MARK_EVERYTHING =
            "nft 'table inet own { chain marks { type filter hook prerouting priority -150; meta mark set 0xffffffff; }; }'";

    private static final String TWO_VLAN_TAGS =
            """
            import socket, struct, subprocess
            mac = subprocess.check_output("ip -4 neighbour show 169.254.1.1".split()).split()[4]
            ip = struct.pack("!BBHIBBH4B4B", 0x45, 0, 34, 0, 64, 17, 0, 10, 100, 200, 2, 10, 9, 0, 9)
            checksum = 0xffff - sum(struct.unpack("!10H", ip)) % 0xffff
            frame = bytes.fromhex(mac.decode().replace(":", "") + "020000000001 81000000 81000000 0800")
            frame += ip[:10] + struct.pack("!H", checksum) + ip[12:]
            link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            link.bind(("eth0", 0))
            link.send(frame + struct.pack("!4H", 9, 5432, 14, 0) + b"tagged")
            """;

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine gateway;
    private static List<String> hostAddresses;

    @BeforeAll
    static void start() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        gateway = lan.gateway("gateway", 9);
        a.init();
        b.join(a);
        b.warren("network", "create", "back", "--internal", "--subnet", "10.100.200.0/24").orFail();
        b.container("db", DB, "web");
        b.container("vault", "10.100.200.2");
        b.container("stranger", null);
        a.container("web", null);
        a.container("stranger", null);
        a.awaitPing("web", DB);
        List<String> db = addresses("-n db address show eth0");
        hostAddresses = addresses("address show wg0");

        start(b.machine(), "db", UdpKnock.receiver(arrivals(b.machine(), "db")));
        start(b.machine(), "", UdpKnock.receiver(arrivals(b.machine(), "host")));
        start(gateway, "", UdpKnock.receiver(arrivals(gateway, "lan")));
        start(a.machine(), "web", UdpKnock.sender("web", db));
        for (WarrenNode node : List.of(a, b)) {
            start(node.machine(), "stranger", UdpKnock.sender("stranger", db));
            // Only IPv4, because the kernel delivers IPv6 datagrams for the host regardless.
            start(
                    node.machine(),
                    "stranger",
                    UdpKnock.sender("visitor", hostAddresses.subList(0, 1)));
        }
        start(b.machine(), "vault", UdpKnock.sender("vault", List.of("10.9.0.9", "fd09::9")));
        gateway.sh(
                "ip route add %s via 10.9.0.2; ip route add %s via fd09::2"
                        .formatted(db.toArray()));
        start(gateway, "", UdpKnock.sender("lan", db));
        start(
                b.machine(),
                "",
                "socat",
                "TCP6-LISTEN:22,fork,reuseaddr,ipv6only=0",
                "SYSTEM:touch /run/arrivals/host/tcp");
        awaitOnlyWeb();
    }

    /// IPv4 first.
    private static List<String> addresses(String ipCommand) {
        String lines =
                b.machine()
                        .sh(
                                "ip -o "
                                        + ipCommand
                                        + " scope global | awk '{print $4}' | cut -d / -f 1");
        return lines.lines().toList();
    }

    private static String arrivals(Machine machine, String receiver) {
        machine.sh("mkdir -p /run/arrivals/" + receiver);
        return "/run/arrivals/" + receiver;
    }

    /// @param container empty for the machine itself
    private static void start(Machine machine, String container, String... command) {
        Path log = machine.file("/run/knock.log");
        if (container.isEmpty()) {
            machine.start(log, command);
        } else {
            machine.startIn(container, log, command);
        }
    }

    private static List<String> arrived() {
        List<String> all = new ArrayList<>();
        for (Machine machine : List.of(b.machine(), gateway)) {
            all.addAll(machine.sh("cd /run/arrivals; find * -type f | sort").lines().toList());
        }
        return all;
    }

    /// Waits for new datagrams of the admitted client, which shows that the receiver works.
    private static void awaitOnlyWeb() {
        List<String> web = List.of("db/web4", "db/web6");
        b.machine().sh("rm -f /run/arrivals/db/web?");
        Await.until("web reaches db", Await.TIMEOUT, () -> arrived().containsAll(web), b::log);
        assertEquals(web, arrived());
    }

    private static void withoutRuleset(String damage, Runnable attempts) {
        List.of(a, b).forEach(it -> it.stopAgent("KILL"));
        for (WarrenNode node : List.of(a, b)) {
            node.machine().sh("nft flush ruleset; " + damage);
        }
        attempts.run();
        b.machine().sh("sleep 0.5");
        List.of(a, b).forEach(WarrenNode::startAgent);
        awaitOnlyWeb();
    }

    private static void connectToTheHost() {
        for (String address : hostAddresses) {
            String connect = "timeout 0.2 bash -c ': >/dev/tcp/" + address + "/22' || true";
            a.machine().sh(connect);
            List.of(a, b).forEach(it -> it.machine().sh("ip netns exec stranger " + connect));
        }
    }

    /// From `vault`, which has an internal network, to the LAN's gateway.
    private static void sendWithTwoVlanTags() {
        b.inContainer("vault", "python3", "-c", TWO_VLAN_TAGS).orFail();
    }

    private static String rules(WarrenNode node) {
        return node.machine().sh("(ip rule; ip -6 rule) | grep 'proto 119' || true");
    }

    /// Otherwise systemd-networkd or NetworkManager could configure such a link.
    @Test
    @Order(0)
    void theUdevRuleNamesEveryLink() throws IOException {
        String rule =
                Files.readString(
                        Path.of(
                                "../../packaging/systemd/root/usr/lib/udev/rules.d/86-warren.rules"));
        String names = rule.replaceFirst("(?s).*?KERNEL==\"(.*?)\".*", "$1");
        List<String> links =
                b.machine().sh("ip -brief link | grep -o '^w[rx][^@ ]*'").lines().toList();

        assertTrue(links.contains("wxsafe"), links::toString);
        assertEquals(List.of(), links.stream().filter(it -> !it.matches(names)).toList());
    }

    @Test
    @Order(1)
    void nothingPassesWhateverTheHostMarks() {
        assertEquals("", rules(b), "routing rules would slow down all of the host's traffic");
        withoutRuleset(MARK_EVERYTHING, MissingRulesetTest::connectToTheHost);
        List.of(a, b).forEach(it -> it.machine().sh("nft delete table inet own"));
    }

    @Test
    @Order(2)
    void theHostsPortsStayClosedEvenIfOnlyItsOwnRulesetIsMissing() {
        b.agent()
                .suspendDuring(
                        () -> {
                            b.machine().sh("nft flush ruleset");
                            connectToTheHost();
                            sendWithTwoVlanTags();
                            assertEquals(
                                    "",
                                    b.machine().run("ping", "-c1", "-W0.1", DB).err(),
                                    "an error would make TCP give up");
                        });
        awaitOnlyWeb();
    }

    /// Deleting the marker link turns the filters off, which leaves only the routing rules.
    @Test
    @Order(3)
    void routingRulesCoverLinksThatMayLackTheFilters() {
        a.container("cni:new", null);
        assertTrue(rules(a).contains("blackhole"));
        b.machine().sh("tc filter add dev wg0 ingress bpf da bytecode '1,6 0 0 0'");
        b.stopAgent("TERM");
        b.startAgent();
        Await.until("b has routing rules", () -> rules(b).contains("blackhole"));

        b.machine().sh("pkill -f 'visitor 543[2]'"); // those rules do not protect the host
        a.machine().sh("pkill -f 'visitor 543[2]'");
        withoutRuleset("ip link delete wrsafe", () -> {});

        a.warren("detach", "cni:new").orFail();
        b.machine().sh("tc filter delete dev wg0 ingress pref 64999");
        b.stopAgent("TERM");
        b.startAgent();
        for (WarrenNode node : List.of(a, b)) {
            Await.until(
                    "the rules and their mark are gone",
                    () ->
                            rules(node).isEmpty()
                                    && !node.machine()
                                            .sh("nft list table inet warren")
                                            .contains("wr_marking"));
        }
        awaitOnlyWeb();
    }
}
