// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.DiscoveryChecks;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// A public admin becomes a worker, and then root on it tries to reach the admins' services.
///
///     db (admits web), open ── home ─┬─ vps ── proxy, and impostors of web and db
///     web, a published port ─ office ─┘
@Tag("root")
@Tag("long")
@Tag("docker")
@Scenario
final class HackedWorkerTest {
    private static final String DB = "10.100.50.5";
    private static final String WEB = "10.100.60.5";

    @AutoClose private static Listeners listeners;
    @AutoClose private static Lan lan;
    @AutoClose private static Machine nas;
    private static WarrenNode home;
    private static WarrenNode office;
    private static WarrenNode vps;
    private static Docker onOffice;
    private static Docker onVps;

    @BeforeAll
    static void threeAdmins() {
        lan = new Lan();
        listeners = new Listeners();
        home = Dist.node(lan, "home", 1);
        office = Dist.node(lan, "office", 2);
        vps = Dist.node(lan, "vps", 3);
        vps.machine().useOwnHostname();
        home.configure("serve = 9100", "serve-nodes = 22");
        office.configure("discovery = warren");
        onOffice = new Docker(office.machine());
        onVps = new Docker(vps.machine());
        onOffice.start();
        onVps.start();
        home.init();
        office.join(home);
        vps.join(home);
        home.container("open", null);
        List.of(office, vps).forEach(node -> node.ask(agent -> agent.docker(true)));
        onOffice.run("shop", shared("/shop"), "sleep", "1d");
        onVps.run("proxy", shared("/stolen"), "sleep", "1d");
    }

    private static List<String> shared(String path) {
        return List.of("--network=warren", "--label=warren.share=app.", "--label=app.path=" + path);
    }

    private static String resolve(WarrenNode on, String name) {
        return on.machine().sh("dig +short @169.254.1.1 " + name + ".warren.internal").strip();
    }

    private static void awaitRoutes(String... expected) {
        Await.until(
                "the proxy's routes are " + List.of(expected),
                () ->
                        onOffice.docker(
                                        "--host=unix://" + DiscoveryChecks.SOCKET,
                                        "ps",
                                        "--format={{.Label `app.path`}}")
                                .out()
                                .lines()
                                .sorted()
                                .toList()
                                .equals(List.of(expected)));
    }

    @Test
    @Order(1)
    void theStepsOfTheGuideKeepItsContainers() throws IOException {
        awaitRoutes("/shop", "/stolen");
        String process = onVps.inspect("proxy", "{{.State.Pid}}");
        vps.assertWhyPasses("proxy reaches open", "proxy", "open.vip.warren.internal");
        String section =
                Manual.section("docs/guides/cluster.md", "Turn a public admin into a worker");
        String[] invite =
                Manual.find("warren (invite .*) [|] ssh", section)
                        .getFirst()
                        .replace("vps.example.com", "10.9.0.3")
                        .split(" ", -1);
        Command.Result early = vps.warrenReading(home.warren(invite).orFail().out(), "join", "-");
        assertTrue(
                early.exit() != 0 && early.err().contains("this node is an admin"),
                early::toString);

        home.warren("evict", "vps", "--yes").orFail();
        vps.warren("leave", "--force").orFail();
        String joined =
                vps.warrenReading(home.warren(invite).orFail().out(), "join", "-").orFail().out();
        vps.warren("docker", "enable").orFail();

        assertTrue(joined.contains("worker (networks: warren; names: proxy)"), joined);
        assertEquals(process, onVps.inspect("proxy", "{{.State.Pid}}"));
        office.await(
                "proxy resolves",
                _ -> resolve(office, "proxy").equals(onVps.address("proxy", "warren")));
        Await.until(
                "the stable address leads to open without another lookup",
                () ->
                        vps.machine()
                                .sh("nsenter -t " + process + " -n nft list ruleset")
                                .contains(resolve(office, "open")));
        List.of(home, office).forEach(WarrenNode::awaitHealthy);
        vps.awaitProblem("other nodes ignore the shared labels of proxy");
        vps.assertWhyPasses("proxy reaches open", "proxy", "open");
        assertTrue(office.warren("peers").out().contains("vps (networks: warren; names: proxy)"));
        assertTrue(
                vps.warren("evict", "home", "--yes")
                        .err()
                        .contains("run this command on an admin"));
    }

    /// The worker claims first, which would win between two admins.
    @Test
    @Order(2)
    void itGetsNeitherNamesNorAddressesNorRoutes() {
        lan.cable(3, false);
        vps.awaitAlivePeers(0);
        vps.container("db", DB);
        vps.container("web", WEB);
        vps.container("fake", null);
        home.awaitAlivePeers(1);
        home.container("db", DB, "web,proxy:80");
        office.container("web", WEB);
        lan.cable(3, true);
        List.of(home, office, vps).forEach(node -> node.awaitAlivePeers(2));
        onVps.run(
                "impostor",
                Stream.concat(
                                shared("/shop").stream(),
                                Stream.of("--network-alias=web", "--network-alias=db"))
                        .toList(),
                "sleep",
                "1d");
        for (WarrenNode admin : List.of(home, office)) {
            admin.await(
                    "it has heard of the impostor",
                    agent ->
                            agent.containers().stream()
                                    .anyMatch(it -> it.name().equals("impostor")));
            assertEquals(List.of(DB, WEB), List.of(resolve(admin, "db"), resolve(admin, "web")));
        }
        office.awaitPing("web", DB);
        awaitRoutes("/shop");
    }

    private static Path netns(WarrenNode node, String container) {
        return node.machine().file("/run/netns/" + container);
    }

    /// IPv4 first.
    private static List<String> addresses(Command.Result ip) {
        return Manual.find("inet6? ([^ /]+)", ip.orFail().out());
    }

    private static List<String> addresses(WarrenNode node, String container) {
        return addresses(
                node.inContainer(
                        container, "ip", "-o", "address", "show", "eth0", "scope", "global"));
    }

    private static List<String> ofHost(WarrenNode node) {
        return addresses(
                node.machine().run("ip", "-o", "address", "show", "wg0", "scope", "global"));
    }

    private static List<String> onVps(String container) {
        return addresses(onVps.exec(container, "ip", "-o", "address", "show", "scope", "global"))
                .stream()
                .filter(it -> !it.startsWith("172."))
                .toList();
    }

    private static void awaitReached(Path from, String source, String... expected)
            throws IOException {
        Set<String> wanted = Set.of(expected);
        Set<String> reached = listeners.reachedFrom(from, source);
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (wanted.containsAll(reached)
                && !reached.equals(wanted)
                && System.nanoTime() < deadline) {
            reached = listeners.reachedFrom(from, source);
        }
        assertEquals(wanted, reached, "from " + source);
    }

    private static void listen() throws IOException {
        listeners.add("db", netns(home, "db"), 5432, 5432, addresses(home, "db"));
        listeners.add("db:80", netns(home, "db"), 80, 80, addresses(home, "db"));
        listeners.add("open", netns(home, "open"), 80, 80, addresses(home, "open"));
        listeners.add("ssh", home.machine().network(), 22, 22, ofHost(home));
        listeners.add("served", home.machine().network(), 9100, 9100, ofHost(home));
        home.machine()
                .sh(
                        "nft 'table ip own { chain in { type nat hook prerouting priority dstnat; th dport 30080 meta l4proto { tcp, udp } dnat to 10.9.0.1:81; }; }'");
        listeners.add("translated", home.machine().network(), 81, 30080, ofHost(home));
        onOffice.run(
                "site", List.of("--publish=8080:80/tcp", "--publish=8080:80/udp"), "sleep", "1d");
        listeners.add("published", onOffice.namespace("site"), 80, 8080, ofHost(office));

        nas = new Machine("nas");
        Machine.connect(nas, "eth0", office.machine(), "lan");
        nas.sh("ip address add 192.168.1.20/24 dev eth0; ip link set eth0 up");
        office.machine().sh("ip address add 192.168.1.2/24 dev lan; ip link set lan up");
        expose("nas", 445);
        expose("anyone", 446, "--allow", "*");
        expose("listed", 447, "--allow", "proxy");
    }

    private static void expose(String name, int port, String... options) throws IOException {
        office.warren(
                        Stream.concat(
                                        Stream.of(
                                                "expose",
                                                "add",
                                                name,
                                                "192.168.1.20",
                                                "--ports",
                                                "" + port),
                                        Stream.of(options))
                                .toArray(String[]::new))
                .orFail();
        listeners.add(name, nas.network(), port, port, List.of(resolve(office, name)));
    }

    @Test
    @Order(3)
    void withoutItsRulesetItReachesOnlyWhatProxyMayReach() throws IOException {
        listen();
        home.await("db takes the fast path", agent -> agent.fastPath().containers() == 2);
        List<String> web = addresses(office, "web");
        awaitReached(
                netns(office, "web"),
                web.getFirst(),
                "db",
                "db:80",
                "open",
                "served",
                "translated",
                "published",
                "nas",
                "anyone");
        awaitReached(
                office.machine().network(),
                office.ask(AgentCalls::status).node().address(),
                "open",
                "served",
                "ssh");
        List<String> proxy = onVps("proxy");
        List<String> impostor = onVps("impostor");
        List<String> host = ofHost(vps);
        String node = vps.ask(AgentCalls::status).node().address();
        awaitReached(onVps.namespace("proxy"), proxy.getFirst(), "db:80", "open", "listed");
        assertTrue(home.warren("why", "proxy", "home:9100").out().contains("vps is a worker"));
        assertTrue(home.warren("why", "proxy", "nas:445").out().contains("refuses the worker vps"));

        vps.stopAgent("KILL");
        Path root = vps.machine().network();
        vps.machine()
                .sh(
                        """
            nft flush ruleset
            tc qdisc delete dev wg0 clsact
            for family in -4 -6; do
                while ip $family rule delete protocol 119 2>/dev/null; do :; done
            done
            """);
        for (String address : Stream.of(proxy, impostor, web).flatMap(List::stream).toList()) {
            vps.machine()
                    .sh(
                            "ip address add "
                                    + address
                                    + " dev wg0"
                                    + (address.contains(":") ? " nodad" : ""));
        }
        awaitReached(root, proxy.getFirst(), "db:80", "open", "listed");
        awaitReached(root, proxy.getLast(), "db:80", "open");
        for (String source : Stream.concat(impostor.stream(), host.stream()).toList()) {
            awaitReached(root, source, source.equals(node) ? new String[0] : new String[] {"open"});
        }
        for (String source : web) {
            awaitReached(root, source);
        }
        vps.machine().sh("ping -c1 -W30 " + home.ask(AgentCalls::status).node().address());
        assertFalse(home.ask(AgentCalls::fastPath).containers() < 2);
    }

    /// A stopped agent returns no grant, and neither would a hostile one.
    @Test
    @Order(4)
    void aGrantThatItKeepsCutsAnAddressOffOnlyFromWorkers() {
        vps.machine().sh("ip address flush dev wg0 to " + WEB);
        vps.machine().reboot();
        vps.startAgent();
        vps.container("admin-page", "10.100.70.5", "job");
        vps.container("plain", "10.100.70.6");
        home.container("job", "10.100.80.5");
        home.awaitPing("job", "10.100.70.5");
        vps.stopAgent("KILL");

        home.warren("detach", "job").orFail();
        home.container("other", "10.100.80.5");
        home.awaitPing("other", WEB);
        assertFalse(home.reaches("other", "10.100.70.5"));
        home.awaitProblem("other cannot send to workers");
    }
}
