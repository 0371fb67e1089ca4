// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Podman;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Podman 5 with netavark, used as `docs/guides/containers.md` describes. Another node has two
/// containers.
@Tag("root")
@Tag("long")
final class PodmanNetavarkTest {
    private static final String WEB = "10.100.0.2";
    private static final String DB = "10.100.0.4";

    /// Serves HTTP on the ports 80 and 81, and returns each DNS query as its own response.
    private static final String SERVER =
            """
            import select, socket
            web = [socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True) for port in (80, 81)]
            dns = socket.socket(type=socket.SOCK_DGRAM)
            dns.bind(("", 53))
            while True:
                for ready in select.select(web + [dns], [], [])[0]:
                    if ready is dns:
                        query, client = dns.recvfrom(512)
                        dns.sendto(query[:2] + bytes([0x80]) + query[3:], client)
                        continue
                    connection, client = ready.accept()
                    with connection:
                        if connection.recv(4096):
                            connection.sendall(f"HTTP/1.0 200 OK\\r\\n\\r\\n{client[0]} {ready.getsockname()[1]}".encode())
            """;

    @AutoClose private static Lan lan;
    private static WarrenNode node;
    private static WarrenNode peer;
    private static Podman podman;

    @BeforeAll
    static void createNetwork() {
        lan = new Lan();
        node = Dist.node(lan, "node", 1);
        peer = Dist.node(lan, "peer", 2);
        podman = Podman.withNetavark(node.machine());
        node.init();
        peer.join(node);
        peer.container("web", WEB);
        peer.container("other", "10.100.0.3");
        node.warren("cni", "enable").orFail();
        podman("network create --driver warren warren");
        podman("network create --driver warren --subnet 10.100.203.0/24 second");
    }

    @AfterEach
    void removeContainers() {
        podman("rm --all --force --time=0");
        node.await("it has no containers", agent -> agent.status().containers().isEmpty());
    }

    @Test
    void namesAndTrafficCrossNodes() {
        run("--network=warren", "--network-alias=store");
        peer.awaitPing("web", address());
        for (String name : List.of("db", "store")) {
            peer.await(
                    "it resolves " + name,
                    _ ->
                            peer.inContainer("web", "dig", "+short", "@169.254.1.1", name)
                                    .out()
                                    .strip()
                                    .equals(address()));
        }
        Await.until(
                "db resolves web",
                () -> podman.exec("db", "getent", "ahosts", "web").out().contains(WEB));
    }

    @Test
    void aReloadKeepsTheChosenAddress() {
        run("--network=warren", "--ip=" + DB);
        podman("network reload db");
        assertEquals(DB, address());
        peer.awaitPing("web", DB);
    }

    /// The server shows a client its own address, and the port that the client has reached.
    private static void serve(String... options) {
        podman.run("db", List.of(options), "python3", "-c", SERVER);
    }

    private static String get(Machine client, String address) {
        return client.run("curl", "-sgm2", "--noproxy", "*", address).out();
    }

    private static void awaitReply(Machine client, String address, String end) {
        Await.until(address + " answers with " + end, () -> get(client, address).endsWith(end));
    }

    @ParameterizedTest
    @ValueSource(strings = {"warren", "second", "warren,second", "podman,warren", "warren,podman"})
    void publishesAPort(String networks) {
        serve("--network=" + networks, "--publish=8080:80");
        awaitReply(peer.machine(), "10.9.0.1:8080", "10.9.0.2 80");
        for (String host : List.of("10.9.0.1", "127.0.0.1", "localhost")) {
            assertTrue(get(node.machine(), host + ":8080").endsWith(" 80"), host);
        }
        if (!networks.contains("podman")) { // otherwise the bridge carries this connection
            Command.Result hairpin = podman.exec("db", "curl", "-sm5", "10.9.0.1:8080");
            assertTrue(hairpin.out().endsWith(" 80"), hairpin::toString);
        }

        podman("rm --force --time=0 db");
        Await.until(
                "the rules are gone",
                () -> !node.machine().sh("nft list table inet warren").contains("8080"));
    }

    @Test
    void publishesRangesAtTheirAddressesOnly() {
        serve(
                "--network=warren",
                "--publish=8080-8081:80-81",
                "--publish=10.9.0.1:80-81:80-81",
                "--publish=127.0.0.1:9090:80");
        awaitReply(peer.machine(), "10.9.0.1:8081", "10.9.0.2 81");
        awaitReply(peer.machine(), "[fd09::1]:8080", "fd09::2 80");
        awaitReply(peer.machine(), "10.9.0.1:81", "10.9.0.2 81");
        awaitReply(node.machine(), "127.0.0.1:9090", " 80");
        assertEquals("", get(peer.machine(), "[fd09::1]:81"));
        assertEquals("", get(peer.machine(), "10.9.0.1:9090"));

        // A neighbour can put the loopback address into its packets.
        peer.machine()
                .sh(
                        """
                        ip route add 192.0.2.9 via 10.9.0.1
                        nft -f - <<'END'
                        table ip loopback {
                          chain out { type filter hook postrouting priority 200; tcp dport 9090 ip daddr set 127.0.0.1; }
                          chain in { type filter hook prerouting priority -400; tcp sport 9090 ip saddr set 192.0.2.9; }
                        }
                        END""");
        String reply = get(peer.machine(), "192.0.2.9:9090");
        peer.machine().sh("nft delete table ip loopback; ip route del 192.0.2.9");
        assertEquals("", reply);
    }

    @Test
    void publishedPortsSurviveADisconnectAndARestartOfTheAgent() {
        serve("--network=warren", "--publish=8080:80");
        podman("network connect second db");
        podman("network disconnect warren db");
        awaitReply(peer.machine(), "10.9.0.1:8080", "10.9.0.2 80");
        awaitReply(node.machine(), "127.0.0.1:8080", " 80");

        node.stopAgent("KILL");
        node.machine().sh("nft delete table inet warren");
        node.startAgent();
        awaitReply(peer.machine(), "10.9.0.1:8080", "10.9.0.2 80");
    }

    /// The client's source port is fixed, so conntrack knows its flow before each container starts.
    @Test
    void aUdpClientFollowsThePublishedPort() {
        String ask = "dig +tries=1 +time=1 -b 10.9.0.2#5000 -p 5353 @10.9.0.1 example.test";
        for (String address : List.of(DB, "10.100.0.5")) {
            assertFalse(peer.machine().succeeds(ask.split(" ")));
            serve("--network=warren", "--ip=" + address, "--publish=5353:53/udp");
            Await.until(address + " replies", () -> peer.machine().succeeds(ask.split(" ")));
            podman("rm --force --time=0 db");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"warren", "second"})
    void namesAndEgressSurviveADisconnect(String network) {
        run("--network=warren");
        podman("network connect second db");
        assertResolvesItself();

        podman("network disconnect " + network + " db");

        assertResolvesItself();
        podman.exec("db", "timeout", "5", "bash", "-c", "</dev/tcp/10.9.0.2/51821").orFail();
    }

    private static void assertResolvesItself() {
        Await.until(
                "db resolves its name",
                () ->
                        podman.exec("db", "getent", "ahostsv4", "db.warren.internal")
                                .out()
                                .contains("10.100."));
    }

    @Test
    void whyAndDoctorReportAResolvConfWithoutAServer() {
        run("--network=warren");
        peer.awaitPing("web", address());
        Await.until("db reaches web", () -> why("web").contains("db reaches web\n"));

        podman.exec("db", "sh", "-c", "echo >/etc/resolv.conf").orFail();

        for (String report : List.of(why("web"), node.warren("doctor").out())) {
            assertTrue(report.contains("has no name server"), report);
        }
    }

    @Test
    void whyTestsPodmansNameForTheHost() {
        serve("--network=warren", "--publish=8080:80");
        awaitReply(peer.machine(), "10.9.0.1:8080", " 80");

        String closed = why("host.containers.internal:5432");
        assertTrue(closed.contains("add 5432 to `serve`"), closed);
        String published = why("host.containers.internal:8080");
        assertTrue(published.startsWith("db reaches"), published);
    }

    private static String why(String destination) {
        return node.warren("why", "db", destination).out();
    }

    @Test
    void aNetworkOptionSetsAnAccessRule() {
        run("--network=warren:warren.allow=web");
        peer.awaitPing("web", address());
        assertFalse(peer.reaches("other", address()));
    }

    @Test
    void theNetworksRuleProtectsANewContainer() {
        peer.warren("access", "set", "db", "web").orFail();
        try {
            run("--network=warren");
            assertFalse(peer.reaches("other", address()));
            peer.awaitPing("web", address());

            podman("stop --time=0 db");
            podman("rename db db-old");
            podman("start db-old");
            podman("rename db-old db"); // takes effect for Warren only at the next start
            peer.await("db-old is listed", _ -> peer.warren("containers").out().contains("db-old"));
            peer.awaitPing("web", address());
            assertFalse(peer.reaches("other", address()));
        } finally {
            peer.warren("access", "remove", "db").orFail();
        }
    }

    @Test
    void aSubnetSelectsAnIsolatedNetwork() {
        podman("network create --driver warren --subnet 10.100.200.0/24 back");
        peer.container("inside", "10.100.200.200");
        run("--network=back");
        assertTrue(address().startsWith("10.100.200."), address());
        peer.awaitPing("inside", address());
        assertFalse(peer.reaches("web", address()));
    }

    @Test
    void theNameOfAnIsolatedNetworkSelectsThatNetwork() {
        podman("network create --driver warren --subnet 10.100.202.0/24 vault");
        node.warren("network", "create", "vault", "--subnet=10.100.201.0/24", "--internal")
                .orFail();
        assertRefused(
                "again without --subnet", "run --rm --network=vault --rootfs /run/rootfs true");

        podman("network rm vault");
        podman("network create --driver warren --internal vault");
        run("--network=vault");
        assertTrue(address().startsWith("10.100.201."), address());
        assertFalse(peer.reaches("web", address()));
    }

    @Test
    void refusesWhatWarrenWouldNotEnforce() {
        String create = "network create --driver warren %s wrong";
        assertRefused("cannot be internal", create.formatted("--internal"));
        assertRefused("isolate", create.formatted("--opt isolate=true"));
        assertRefused("--opt warren.allow", create.formatted("--label warren.allow=web"));
        assertRefused("--route", create.formatted("--route 10.1.0.0/16,10.2.0.1"));
        String run = "run --rm --network=%s --rootfs /run/rootfs true";
        assertRefused("of the container", run.formatted("warren:allow=web"));

        // An earlier release has accepted the label.
        podman("network create --driver warren --label note=web labelled");
        node.machine().sh("sed -i s/note/warren.allow/ /etc/containers/networks/labelled.json");
        assertRefused("--opt warren.allow", run.formatted("labelled"));
    }

    private static void assertRefused(String words, String arguments) {
        Command.Result result = podman.podman(arguments.split(" "));
        assertTrue(result.exit() != 0 && result.toString().contains(words), result::toString);
    }

    private static void run(String... options) {
        podman.run("db", List.of(options), "sleep", "inf");
    }

    private static void podman(String arguments) {
        podman.podman(arguments.split(" ")).orFail();
    }

    private static String address() {
        return node.ask(agent -> agent.status().containers().getFirst().address());
    }
}
