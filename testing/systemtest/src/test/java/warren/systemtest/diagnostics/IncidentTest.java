// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.EchoServer;
import warren.systemtest.Manual;

/// Closes a network with the suggested rules, and then finds out what a hacked server has done.
///
///     db, stranger ── home ─ NAT ─┬─ vps, a worker ── proxy
///     web ──────── office ─ NAT ─┴─ laptop
@Tag("root")
@Scenario
final class IncidentTest {
    private static final String DB = "10.100.50.5";
    private static final String WEB = "10.100.60.5";

    @AutoClose private static Lan internet;
    @AutoClose private static Lan homeLan;
    @AutoClose private static Lan officeLan;
    private static WarrenNode home;
    private static WarrenNode office;
    private static WarrenNode vps;

    @BeforeAll
    static void twoAdminsBehindNatAndAPublicWorker() {
        internet = new Lan();
        homeLan = new Lan(1);
        officeLan = new Lan(2);
        home = Dist.node(homeLan, "home", 2);
        office = Dist.node(officeLan, "office", 2);
        vps = Dist.node(internet, "vps", 3);
        Nat.SYMMETRIC.between(homeLan, internet, 11);
        Nat.SYMMETRIC.between(officeLan, internet, 12);
        home.init();
        List.of(office, vps).forEach(WarrenNode::startAgent);
        join(
                vps,
                home.warren(
                        "invite",
                        "--worker",
                        "--dial",
                        "10.9.0.3",
                        "--names",
                        "proxy",
                        "--devices",
                        "vps"));
        join(office, home.warren("invite"));
        home.container("db", DB);
        home.container("stranger", null);
        office.container("web", WEB);
        vps.container("proxy", null);
        serve(home, "db", DB + ":5432");
        serve(office, "web", WEB + ":80");
    }

    private static void join(WarrenNode node, Command.Result invite) {
        node.warrenReading(invite.orFail().out(), "join", "-", "--name", node.machine().name())
                .orFail();
    }

    private static void serve(WarrenNode node, String container, String address) {
        node.machine()
                .startIn(
                        container,
                        node.machine().file("/run/" + container + ".log"),
                        EchoServer.server(container, address));
    }

    /// Sends one request over TCP and one over UDP.
    private static String request(WarrenNode node, String container, String address) {
        return node.inContainer(container, EchoServer.client(List.of(address))).out().strip();
    }

    private static String connections(String... name) {
        return home.warren(
                        Stream.concat(Stream.of("connections"), Stream.of(name))
                                .toArray(String[]::new))
                .orFail()
                .out()
                .replaceAll(" +", " ");
    }

    private static void knock(Machine machine, String prefix, String address, int port) {
        machine.run(
                "sh",
                "-c",
                prefix + " timeout 0.5 bash -c 'echo >/dev/tcp/" + address + "/" + port + "'");
    }

    @Test
    @Order(1)
    void theSuggestedRulesCloseTheNetworkWithoutAFailedRequest() {
        Await.until("web reaches db", () -> request(office, "web", DB + ":5432").equals("db"));
        Await.until("proxy reaches web", () -> request(vps, "proxy", WEB + ":80").equals("web"));
        assertTrue(home.warren("why", "stranger", "db:5432").out().contains("stranger reaches"));
        assertTrue(office.warren("why", "stranger", "web").out().contains("stranger reaches"));
        String list = connections();
        assertTrue(
                list.matches(
                        "(?s).*\nproxy web warren 80/tcp [0-9]+ [0-9.]+ (B|KiB)\n.*\nweb db warren 5432/udp 1 [0-9]+ B\n.*"),
                list);
        assertFalse(list.contains("incomplete") || list.contains("stranger"), list);

        String commands = home.warren("access", "suggest", "*", "--for", "1s").orFail().out();

        assertEquals(
                """
        warren access set db web:5432 --network warren &&
        warren access set web proxy:80 --network warren &&
        warren access set '*' none --network warren
        """,
                commands);
        for (String command : commands.lines().toList()) {
            home.machine().sh(command.replaceFirst("^warren", Dist.launcher()).replace("&&", ""));
            assertEquals("db", request(office, "web", DB + ":5432"));
            assertEquals("web", request(vps, "proxy", WEB + ":80"));
        }
        assertFalse(connections().contains("refused"));
    }

    @Test
    @Order(2)
    void aScanLeavesRoomForTheRefusalsOfOthers() {
        home.inContainer(
                        "stranger",
                        "perl",
                        "-MIO::Socket::INET",
                        "-e",
                        "IO::Socket::INET->new(PeerAddr => '%s', PeerPort => $_, Proto => 'udp')->send('?') for 1..9000"
                                .formatted(DB))
                .orFail();
        String ipv6 =
                Manual.find(
                                "inet6 ([^ /]+)",
                                home.inContainer(
                                                "db", "ip", "-o", "address", "show", "eth0",
                                                "scope", "global")
                                        .out())
                        .getFirst();
        knock(office.machine(), "ip netns exec web", DB, 22);
        knock(office.machine(), "ip netns exec web", ipv6, 23);
        knock(office.machine(), "ip netns exec web", "169.254.1.1", 24);

        String list = connections("web");

        assertEquals(
                List.of("db warren 22", "db warren 23", "office (node) warren 24"),
                Manual.find("(?m)^web (.*)/tcp refused", list),
                list);
        long recorded =
                connections("stranger").lines().filter(it -> it.contains(" refused ")).count();
        assertTrue(recorded >= 64 && recorded < 200, () -> recorded + " refusals");
    }

    @Test
    @Order(3)
    void aHomeNodeTellsWhatTheEvictedServerHasDone() {
        Instant start = Instant.now().minusSeconds(1);
        var laptop = new Laptop(internet.machine("laptop", 4));
        laptop.up(vps.warren("device", "add", "laptop").orFail().out());
        Await.until(
                "home records the laptop's attempt",
                () -> {
                    knock(laptop.machine(), "", DB, 5432);
                    return home.log().contains("refused laptop.vps");
                });
        home.warren("evict", "vps", "--yes").orFail();
        home.stopAgent("TERM");
        knock(office.machine(), "ip netns exec web", DB, 25);
        home.startAgent();
        Await.until(
                "home records what it refused meanwhile",
                () -> home.log().contains("at db:25/tcp"));

        String events = home.warren("events", "--since", start.toString()).orFail().out();

        assertEquals(
                List.of(
                        "vps device laptop.vps was added at ADDRESS on network warren",
                        "vps refused laptop.vps (ADDRESS) at db:5432/tcp on network warren",
                        "home node vps was evicted"),
                Manual.find(
                        "(?m)^[0-9: -]{19} (.*(?:laptop|evicted).*)",
                        events.replaceAll(" +", " ").replaceAll("10[.]100[.0-9]+", "ADDRESS")),
                events);
        assertTrue(home.log().contains("node vps was evicted event=node_evicted"), home::log);
    }
}
