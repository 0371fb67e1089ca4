// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.DetachRequest;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Explanation;
import warren.control.NewDevice;
import warren.control.WhyRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.KeyRotations;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.Running;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.SteadyPing;

/// Stock `wg-quick` against a gateway that has no container.
///
///     laptop ─ NAT ─┬─ gateway 10.9.0.1 ── office 10.2.0.0/24 ── printer 10.2.0.9
///                   └─ other 10.9.0.2: db (Docker), web, and vault on an isolated network
@Tag("root")
@Scenario
@Tag("docker")
final class DeviceTest {
    private static final String WEB = "10.100.0.3";
    private static final String VAULT = "10.100.200.3";
    private static final String ISOLATED = "10.100.200.0/24";
    private static final String PRINTER = "10.2.0.9";

    @AutoClose private static Lan internet;
    @AutoClose private static Lan home;
    @AutoClose private static Machine printer;
    private static Docker docker;
    private static WarrenNode gateway;
    private static WarrenNode other;
    private static Laptop laptop;
    private static String file;

    @BeforeAll
    static void cluster() {
        internet = new Lan();
        home = new Lan(1);
        printer = new Machine("printer");
        gateway = Dist.node(internet, "gateway", 1);
        other = Dist.node(internet, "other", 2);
        laptop = new Laptop(home.machine("laptop", 2));
        Nat.PORT_RESTRICTED.between(home, internet, 11);
        docker = new Docker(other.machine());
        docker.start();
        gateway.init();
        other.join(gateway);
        Machine.connect(gateway.machine(), "eth1", printer, "eth0");
        gateway.machine().sh("ip addr add 10.2.0.1/24 dev eth1; ip link set eth1 up");
        printer.sh(
                "ip addr add "
                        + PRINTER
                        + "/24 dev eth0; ip link set eth0 up; ip route add default via 10.2.0.1");
        other.warren("docker", "enable").orFail();
        docker.run("db", List.of("--network", "warren"), "/usr/bin/sleep", "3000");
        other.container("web", WEB);
        other.container("vault", VAULT);
    }

    private static NewDevice add(String name, String network, Long ttl) {
        return gateway.ask(
                agent ->
                        agent.addDevice(
                                new DeviceRequest(name, network, null, "10.9.0.1", false, ttl)));
    }

    /// Binds a port on all addresses of the gateway.
    private static Running holdUdpPort(int port) {
        Machine machine = gateway.machine();
        Running holder =
                machine.start(
                        machine.file("/run/holder-" + port),
                        "perl",
                        "-MIO::Socket",
                        "-e",
                        "$s = IO::Socket::INET->new(LocalPort => %d, Proto => 'udp') or die; sleep"
                                .formatted(port));
        Await.until("the port is taken", () -> machine.sh("ss -Hlun").contains(":" + port + " "));
        return holder;
    }

    @Test
    @Order(1)
    void aPortInUseIsRefused() {
        Machine machine = gateway.machine();
        assertTrue(
                machine.sh("sysctl -n net.ipv4.ip_local_reserved_ports").contains("51820-51823"));
        Running holder = holdUdpPort(51823);

        Command.Result result = gateway.warren("device", "add", "laptop");
        holder.signal("KILL");

        assertEquals(1, result.exit());
        assertTrue(result.err().contains("UDP 51823 is in use by perl (PID "), result.err());
        assertFalse(machine.succeeds("ip", "link", "show", "wrdev"));
    }

    @Test
    @Order(2)
    void reachesADockerContainerOnAnotherNodeByName() {
        Command.Result added = gateway.warren("device", "add", "laptop").orFail();
        assertTrue(added.err().contains("10.9.0.1 is a private address"), added.err());
        file = added.out();
        assertTrue(why(gateway, "laptop", "web").verdict().contains("has not connected"));
        assertTrue(why(other, "web", "laptop").verdict().contains("has not connected"));

        laptop.up(file);

        laptop.awaitPing("db.warren.internal");
        assertTrue(laptop.reaches("db"));
        assertEquals(WEB, laptop.machine().sh("dig +short +tcp web.warren.internal").strip());
        DeviceStatus listed = gateway.ask(AgentCalls::devices).getFirst();
        assertTrue(docker.sh("db", "getent ahostsv4 laptop").contains(listed.address()));
        other.assertReaches("web", listed.address());
        assertTrue(
                listed.endpoint().startsWith("10.9.0.11:")
                        && listed.rxBytes() > 0
                        && listed.txBytes() > 0,
                listed::jsonText);
    }

    private static Explanation why(WarrenNode on, String from, String to) {
        return on.ask(agent -> agent.why(new WhyRequest(from, to)));
    }

    @Test
    @Order(3)
    void diagnosticsAndMetricsShowIt() {
        for (WarrenNode node : List.of(gateway, other)) {
            node.await(
                    "both directions work",
                    _ -> why(node, "laptop", "web").good() && why(node, "web", "laptop").good());
        }
        assertFalse(why(gateway, "laptop", VAULT).good());
        assertTrue(
                gateway.ask(AgentCalls::doctor)
                        .jsonText()
                        .contains("1 of 1 devices had a handshake"));
        String metrics =
                gateway.machine()
                        .sh("curl -s --unix-socket /run/warren/agent.sock http://warren/metrics");
        assertTrue(
                metrics.matches("(?s).*warren_device_receive_bytes_total.name=.laptop.. [1-9].*"),
                metrics);
    }

    @Test
    @Order(3)
    void aTerminalAlsoGetsAQrCode() {
        String screen =
                gateway.machine()
                        .sh("script -qec '" + Dist.launcher() + " device add phone' /dev/null");
        gateway.warren("device", "remove", "phone").orFail();

        assertTrue(screen.contains("[Interface]") && screen.contains("█▀▀▀▀▀█"), screen);
    }

    @Test
    @Order(3)
    @Tag("long")
    void aFirewallThatDropsItsPacketsIsReported() {
        gateway.machine()
                .sh(
                        "nft 'table inet own { chain own { type filter hook input priority 0; udp dport 51823 drop; }; }'");
        gateway.await(
                "it names the port",
                agent ->
                        !laptop.reaches(WEB)
                                && agent.status().jsonText().contains("firewall-drops-devices"));

        gateway.machine().sh(gateway.ask(AgentCalls::status).findings().getFirst().command());
        laptop.awaitPing(WEB);
        gateway.machine().sh("nft delete table inet own");
    }

    /// The gateway routes, as with Docker, and has a container, so that it masquerades.
    @Test
    @Order(4)
    void reachesNothingElseWhateverItsAllowedIps() {
        gateway.machine().sh("sysctl -qw net.ipv4.ip_forward=1");
        gateway.container("local", "10.100.0.4");
        gateway.awaitPing("local", PRINTER);
        String gossip = other.ask(AgentCalls::status).node().address();
        String guest = add("guest", ISOLATED, null).configuration();

        laptop.up(guest);
        laptop.awaitPing("vault.warren.internal");
        docker.docker(
                        "network",
                        "create",
                        "--driver=warren",
                        "--ipam-driver=warren",
                        "--subnet=" + ISOLATED,
                        "back")
                .orFail();
        docker.run("safe", List.of("--network", "back"), "/usr/bin/sleep", "3000");
        laptop.awaitPing("safe.warren.internal");
        gateway.await(
                "`why` finds no fault", agent -> agent.why(new WhyRequest("guest", "safe")).good());
        Explanation toGuest = why(gateway, null, "guest");
        assertTrue(
                toGuest.verdict().contains("it reaches only the default network"),
                toGuest::jsonText);
        assertFalse(toGuest.jsonText().contains("device-unreachable"), toGuest::jsonText);
        String fromHost = why(other, null, "safe").verdict();
        assertTrue(fromHost.contains("it reaches only the default network"), fromHost);
        assertReachesNoneOf(gossip, WEB, "10.100.0.4", "web.warren.internal");
        laptop.up(file);
        laptop.awaitPing("10.100.0.4");
        assertReachesNoneOf(gossip, VAULT, "vault.warren.internal");

        gateway.stopAgent("KILL");
        gateway.machine().sh("nft flush ruleset");
        assertReachesNoneOf(gossip, VAULT);
        gateway.startAgent();
        laptop.awaitPing("10.100.0.4");

        long before = echoRequests(other, "web");
        laptop.machine()
                .sh(
                        "ip addr add 10.100.0.4/32 dev warren; ping -c1 -W1 -I 10.100.0.4 "
                                + WEB
                                + " || true; ip addr del 10.100.0.4/32 dev warren");
        assertEquals(before, echoRequests(other, "web"), "from a forged source");
        gateway.ask(agent -> agent.detach(new DetachRequest("local")));
        gateway.ask(agent -> agent.removeDevice(new DeviceRef("guest")));
    }

    @Test
    @Order(4)
    void theManualsCiRunnerReachesOnlyItsNetwork() throws IOException {
        String recipe =
                Manual.shellBlocks(Manual.section("docs/guides/devices.md", "Connect a CI runner"))
                        .getFirst();
        gateway.machine()
                .sh("set -e; cd /run; warren() { '" + Dist.launcher() + "' \"$@\"; }\n" + recipe);
        Await.until(
                "Docker has the network",
                () -> docker.docker("network", "inspect", "ci").exit() == 0);
        docker.run("staging", List.of("--network", "ci"), "/usr/bin/sleep", "3000");

        laptop.up(gateway.machine().sh("cat /run/runner.conf"));
        laptop.awaitPing("staging.warren.internal");
        assertReachesNoneOf(other.ask(AgentCalls::status).node().address(), WEB, VAULT);

        gateway.warren("device", "remove", "runner").orFail();
        laptop.up(file);
        laptop.awaitPing(WEB);
    }

    private static void assertReachesNoneOf(String gossip, String... overlay) {
        laptop.machine()
                .sh(
                        """
                wg set warren peer $(wg show warren peers) allowed-ips 0.0.0.0/0,::/0
                for prefix in 10.2.0.0/24 10.9.0.2 10.100.0.0/16 %s; do ip route replace $prefix dev warren; done
                ip addr replace fd99::2/128 dev warren nodad
                """
                                .formatted(gossip));
        List<String> targets =
                Stream.concat(
                                Stream.of(PRINTER, "10.2.0.1", "10.9.0.2", gossip),
                                Stream.of(overlay))
                        .toList();
        String count = "nstat -asz IcmpInEchos";
        String before = printer.sh(count);

        assertEquals(List.of(), targets.parallelStream().filter(laptop::reaches).toList());
        assertEquals(before, printer.sh(count));
    }

    private static long echoRequests(WarrenNode node, String container) {
        return Long.parseLong(
                node.machine()
                        .sh(
                                "ip netns exec "
                                        + container
                                        + " nstat -asz IcmpInEchos | awk '/Echos/ {print $2}'")
                        .strip());
    }

    @Test
    @Order(4)
    @Tag("long")
    void worksOnALanInsideTheOverlayRange() {
        Machine machine = laptop.machine();
        // The LAN hides the containers in its range. It covers the first block, which has the DNS
        // server and is the only block from which `db` cannot get its random address.
        machine.sh("ip addr add 10.100.0.50/26 dev eth0");
        laptop.up(file);
        laptop.awaitPing("db.warren.internal");

        // The manual's advice for a LAN that has exactly the overlay's range.
        machine.sh("ip addr del 10.100.0.50/26 dev eth0; ip addr add 10.100.0.50/16 dev eth0");
        laptop.up(file.replace("10.100.0.0/16", "10.100.0.0/17, 10.100.128.0/17"));
        laptop.awaitPing("web.warren.internal");
        machine.sh("ip addr del 10.100.0.50/16 dev eth0");
        laptop.up(file);
    }

    @Test
    @Order(5)
    @Tag("long")
    void rotationsAndAnAgentRestartLoseNoPacket() {
        laptop.awaitPing(WEB);
        SteadyPing ping = new SteadyPing(laptop.machine(), WEB);

        gateway.ask(AgentCalls::rotate);
        KeyRotations.rotate(List.of(gateway), () -> {});
        gateway.upgrade(Dist.launcher());
        laptop.awaitPing("db.warren.internal");

        assertEquals(List.of(), ping.unanswered());
    }

    @Test
    @Order(6)
    void removalStopsAnOpenConnection() {
        laptop.up(add("guest", null, null).configuration());
        Running stream = openStream();

        gateway.ask(agent -> agent.removeDevice(new DeviceRef("guest")));

        assertSilent(stream);
    }

    @Test
    @Order(6)
    @Tag("long")
    void expiryStopsAnOpenConnection() {
        NewDevice guest = add("guest", null, 45L);
        laptop.up(guest.configuration());
        Running stream = openStream();

        Await.until(
                "it has expired",
                () -> Instant.now().isAfter(Instant.parse(guest.device().expires())));

        assertSilent(stream);
        gateway.await("it is removed", agent -> agent.devices().size() == 1);
    }

    /// Moves the expiry closer in the ruleset, because the time to set everything up is unknown.
    @Test
    @Order(7)
    void theKernelEnforcesExpiryWhileTheAgentIsStopped() {
        laptop.up(add("guest", null, 3600L).configuration());
        Running stream = openStream();
        gateway.stopAgent("TERM");
        Instant expires = Instant.now().plusSeconds(3).truncatedTo(ChronoUnit.SECONDS);

        gateway.machine()
                .sh(
                        "nft -s list table inet warren | sed -E 's/meta time >= \"[^\"]*\"/meta time >= %d/' >/run/rules; (echo delete table inet warren; cat /run/rules) | nft -f -"
                                .formatted(expires.getEpochSecond()));
        Await.until("it has expired", () -> Instant.now().isAfter(expires));

        assertSilent(stream);
        gateway.startAgent();
        laptop.awaitPing(WEB);
        gateway.ask(agent -> agent.removeDevice(new DeviceRef("guest")));
    }

    /// A TCP connection on which the container keeps sending lines.
    private static Running openStream() {
        laptop.awaitPing(WEB);
        Machine machine = other.machine();
        machine.start(
                machine.file("/run/server.log"),
                "ip",
                "netns",
                "exec",
                "web",
                "perl",
                "-MIO::Socket",
                "-e",
                "$s = IO::Socket::INET->new(LocalPort => 80, Listen => 1, ReuseAddr => 1); $c = $s->accept; close $s; select(undef, undef, undef, 0.05) while print $c qq(line\\n)");
        Await.until("it listens", () -> machine.sh("ip netns exec web ss -Hltn").contains(":80 "));
        Running client =
                laptop.machine()
                        .start(
                                laptop.machine().file("/run/stream-" + System.nanoTime()),
                                "bash",
                                "-c",
                                "exec cat </dev/tcp/" + WEB + "/80");
        client.await("lines arrive", Await.TIMEOUT, () -> client.output().contains("line"));
        return client;
    }

    /// Each lost ping takes a second.
    private static void assertSilent(Running stream) {
        assertFalse(laptop.reaches(WEB));
        String before = stream.output();
        assertFalse(laptop.reaches(WEB));
        assertEquals(before, stream.output());
        stream.signal("KILL");
    }

    /// The iptables rule stands in for ufw.
    @Test
    @Order(8)
    @Tag("long")
    void namesResolveAlthoughPort53IsTakenOrTheFailureIsReported() {
        Machine machine = gateway.machine();
        laptop.up(file);
        gateway.stopAgent("TERM");
        Running dnsServer = holdUdpPort(53);
        Running squatter = holdUdpPort(61053);
        machine.sh("iptables -A INPUT -i wrdev -j DROP");
        gateway.startAgent();

        String problem = "devices cannot resolve names";
        assertTrue(add("guest", null, null).warnings().toString().contains(problem));
        assertTrue(gateway.ask(AgentCalls::status).jsonText().contains(problem));
        Explanation doctor = gateway.ask(AgentCalls::doctor);
        assertFalse(doctor.good());
        assertTrue(doctor.jsonText().contains(problem), doctor::jsonText);
        assertTrue(doctor.jsonText().contains("in use by perl (PID "), doctor::jsonText);

        squatter.signal("KILL");
        Await.until(
                "the port is free", () -> !machine.sh("ss -Hlunp sport 61053").contains("perl"));
        gateway.ask(agent -> agent.removeDevice(new DeviceRef("guest")));
        laptop.awaitPing("db.warren.internal");
        assertEquals(WEB, laptop.machine().sh("dig +short +tcp web.warren.internal").strip());
        assertFalse(gateway.ask(AgentCalls::status).jsonText().contains("dns"));

        machine.sh(
                "nft 'table inet own { chain own { type filter hook input priority 0; udp dport 53 drop; }; }'");
        gateway.await(
                "status names the port",
                agent ->
                        !laptop.reaches("db.warren.internal")
                                && agent.status().jsonText().contains("allow UDP and TCP port 53"));
        machine.sh("nft delete table inet own; iptables -D INPUT -i wrdev -j DROP");
        dnsServer.signal("KILL");
    }

    @Test
    @Order(9)
    @Tag("long")
    void theFileSurvivesARebootAndTeardownRemovesTheInterface() {
        laptop.up(file);
        laptop.awaitPing(WEB);
        // Without keepalives or unanswered data, the laptop never starts a handshake.
        laptop.machine().sh("wg set warren peer $(wg show warren peers) persistent-keepalive 0");
        gateway.await(
                "the endpoint is saved",
                agent ->
                        gateway.machine()
                                .sh("cat /var/lib/warren/device-endpoints")
                                .contains(agent.devices().getFirst().endpoint()));
        gateway.machine().reboot();
        gateway.startAgent();
        gateway.await(
                "the gateway reconnects",
                agent -> agent.devices().getFirst().lastHandshakeSeconds() != null);
        laptop.awaitPing("db.warren.internal");

        gateway.stopAgent("TERM");
        gateway.warren("teardown").orFail();
        Await.until(
                "the port is closed",
                () -> !gateway.machine().sh("ss -Hlun; ip link").matches("(?s).*(:51823|wrdev).*"));
    }
}
