// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Explanation;
import warren.control.SecretStatus;
import warren.control.WhyRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.KeyRotations;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Office;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Paths;
import warren.systemtest.SteadyPing;

/// Nodes whose networks allow only HTTPS. All steps use one cluster, in order. Each node has a
/// container `c`.
///
///     blocked .3 ─ office ─┬─ entry .2
///     second  .6 ─ campus ─┼─ member .4
///                          └─ old .5
@Tag("root")
@Scenario
final class WebSocketTest {
    private static final String RELAYED = "websocket, relayed by entry";

    /// Does not match a random block such as `10.100.127.0/26`, or a counter such as `127.5 KiB`.
    private static final Pattern LOOPBACK_ENDPOINT = Pattern.compile(" 127(\\.\\d+){3}:");

    @AutoClose private static Lan internet;
    @AutoClose private static Office office;
    @AutoClose private static Office campus;
    private static WarrenNode entry;
    private static WarrenNode member;
    private static WarrenNode blocked;
    private static WarrenNode second;

    @BeforeAll
    static void createNodes() {
        internet = new Lan();
        entry = Dist.node(internet, "entry", 1);
        member = Dist.node(internet, "member", 2);
        office = Office.on(internet, 1);
        campus = Office.on(internet, 2);
        office.allowOnlyHttps();
        blocked = new WarrenNode(office.machine("blocked", 2), Dist.launcher());
        refusePayloadRewriting(blocked.machine());
    }

    /// As recent kernels do in an unprivileged container.
    private static void refusePayloadRewriting(Machine machine) {
        String nft = machine.sh("mkdir /run/restricted; command -v nft").strip();
        machine.write(
                "/run/restricted/nft",
                """
                #!/bin/sh
                [ "$2" = - ] || exec %1$s "$@"
                sed 's/port set /port refused /' | %1$s "$@"
                """
                        .formatted(nft));
        machine.sh("chmod +x /run/restricted/nft");
        machine.prependToPath("/run/restricted");
    }

    private static boolean runsProcess(WarrenNode node) {
        return node.machine().succeeds("pgrep", "-f", "Main websocket");
    }

    @Test
    @Order(1)
    void joinsByInvitationAndReachesEveryMember() {
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);
        member.join(entry);
        blocked.joinByInvitation(entry);
        entry.container("c", "10.100.0.2");
        blocked.container("c", "10.100.0.3");
        member.container("c", "10.100.0.4");
        blocked.awaitPing("c", "10.100.0.2");
        member.awaitPing("c", "10.100.0.3");
        blocked.inContainer("c", "ping", "-c1", "-w60", "-s20000", "10.100.0.4").orFail();

        Paths.await(blocked, "entry", "websocket");
        Paths.await(entry, "blocked", "websocket");
        Paths.await(blocked, "member", RELAYED);
        Paths.await(member, "blocked", "relayed by entry");
        List.of(entry, member, blocked).forEach(WarrenNode::awaitHealthy);
        String peers = blocked.warren("peers").orFail().out();
        assertFalse(LOOPBACK_ENDPOINT.matcher(peers).find(), peers);
        assertFalse(blocked.warren("ping", "entry").orFail().out().contains(" at 127."));
        assertFalse(blocked.machine().sh("nft list ruleset").contains("wr_probe_in"));
        member.warren("doctor").orFail();
        String doctor = entry.warren("doctor").orFail().out();
        assertTrue(doctor.contains("can connect to wss://10.9.0.1"), doctor);
        Explanation why = blocked.ask(agent -> agent.why(new WhyRequest(null, "member")));
        assertTrue(why.good() && why.verdict().contains(RELAYED), why::toString);
        String metrics =
                blocked.machine()
                        .sh(
                                "curl -fsS --noproxy '*' --unix-socket /run/warren/agent.sock localhost/metrics");
        assertTrue(
                metrics.matches("(?s).*\nwarren_paths.[^\n]*kind=.websocket[^\n]* 2[.\n].*"),
                metrics);
        assertTrue(entry.ask(AgentCalls::webSocket).url().matches("wss://10.9.0.1#[0-9a-f]{64}"));
    }

    @Test
    @Tag("long")
    @Order(2)
    void reachesAnOlderMemberAndAnotherBlockedNode() {
        campus.allowOnlyHttps();
        second = new WarrenNode(campus.machine("second", 2), Dist.launcher());
        WarrenNode old =
                new WarrenNode(
                        internet.machine("old", 3),
                        Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        old.join(entry);
        old.container("c", "10.100.0.5");

        second.startAgent();
        String token = old.warren("token").orFail().out();
        var refused = second.warrenReading(token, "join", "-");
        assertTrue(refused.err().contains("`websocket = 443`"), refused::toString);
        String url = entry.json("status").path("entryPoint").asString();
        second.warrenReading(token, "join", "-", "--name", "second", "--via", url).orFail();
        second.container("c", "10.100.0.6");

        blocked.awaitPing("c", "10.100.0.5");
        old.awaitPing("c", "10.100.0.6");
        blocked.awaitPing("c", "10.100.0.6");
        Paths.await(old, "blocked", "relayed by entry");
        Paths.await(blocked, "second", RELAYED);
        blocked.await("doctor passes", agent -> agent.doctor().good());
        old.warren("leave", "--force").orFail();
    }

    @Test
    @Tag("long")
    @Order(3)
    void agentRestartsLoseNoPing() {
        List<SteadyPing> pings =
                List.of(
                        new SteadyPing(blocked, "c", "10.100.0.2", 100),
                        new SteadyPing(blocked, "c", "10.100.0.4", 100),
                        new SteadyPing(blocked, "c", "10.100.0.6", 100));
        for (WarrenNode node : List.of(blocked, entry, member, second)) {
            node.stopAgent("KILL");
            (node == entry ? blocked : entry).awaitAlivePeers(2);
            node.startAgent();
            nodes().forEach(it -> it.awaitAlivePeers(3));
        }
        pings.forEach(ping -> assertEquals(List.of(), ping.unanswered()));
    }

    private static List<WarrenNode> nodes() {
        return List.of(entry, member, blocked, second);
    }

    @Test
    @Tag("long")
    @Order(4)
    void keysAndTheSecretRotate() {
        KeyRotations.rotate(nodes(), () -> {});
        blocked.ask(AgentCalls::rotate);
        awaitEpoch(2, nodes());
        blocked.awaitPing("c", "10.100.0.4");
        blocked.awaitPing("c", "10.100.0.6");
    }

    @Test
    @Tag("long")
    @Order(5)
    void aNodeThatWasOffCatchesUpWithRotations() {
        blocked.machine().reboot();
        entry.awaitAlivePeers(2);
        KeyRotations.rotate(List.of(entry, member), () -> {});
        entry.ask(AgentCalls::rotate);
        awaitEpoch(3, List.of(entry, member, second));

        blocked.startAgent();
        awaitEpoch(3, nodes());
        nodes().forEach(it -> it.awaitAlivePeers(3));
        blocked.awaitPing("c", "10.100.0.4");
    }

    private static void awaitEpoch(int epoch, List<WarrenNode> nodes) {
        for (WarrenNode node : nodes) {
            node.await(
                    "all hold epoch " + epoch,
                    agent -> {
                        SecretStatus secret = agent.secret();
                        return secret.epoch() == epoch && secret.ready() == nodes.size();
                    });
        }
    }

    @Test
    @Order(6)
    void statusNoticesASettingThatNeedsARestart() {
        assertEquals("", entry.warren("status").orFail().err());
        entry.configure("websocket = 8443");
        assertTrue(
                entry.warren("status").orFail().err().contains("changed since the agent started"));
    }

    @Test
    @Tag("long")
    @Order(7)
    void aFailedConnectionIsTheCauseForEveryPeer() {
        office.allowNothing();
        blocked.awaitAlivePeers(0);
        blocked.awaitProblem("no firewall rejects the port");
        for (String peer : List.of("entry", "member")) {
            Explanation why = blocked.ask(agent -> agent.why(new WhyRequest(null, peer)));
            assertTrue(why.verdict().contains("cannot connect to the entry point"), why::toString);
        }
        List<String> problems = blocked.ask(AgentCalls::status).problems();
        assertEquals(1, problems.size(), problems::toString);

        // A client that is disconnected still needs its entry point to return. The ping gets no
        // reply, which makes the entry point notice that the path has failed.
        entry.inContainer("c", "ping", "-c3", "-W1", "10.100.0.3");
        Paths.await(entry, "blocked", "none");
        assertLeavingWarnsOfBlocked();
        office.allowOnlyHttps();
        nodes().forEach(it -> it.awaitAlivePeers(3));
    }

    @ParameterizedTest
    @Tag("long")
    @Order(8)
    @CsvSource({"Main websocket, websocket", "Main relay, relay", "WireguardMain, tunnel"})
    void aFrozenProcessIsNamedAndReplaced(String command, String role) {
        String pid = entry.machine().run("pgrep", "-f", command).orFail().out().strip();
        entry.machine().sh("kill -STOP " + pid);
        entry.awaitProblem("the " + role + " process (PID " + pid + ") was stopped");
        blocked.awaitPing("c", "10.100.0.2");
        blocked.awaitPing("c", "10.100.0.4");
    }

    @Test
    @Order(9)
    void removingTheOnlyEntryPointNamesItsClients() {
        assertLeavingWarnsOfBlocked();
    }

    private static void assertLeavingWarnsOfBlocked() {
        String warning =
                "removing entry cuts off the nodes that have no other entry point: blocked";
        String refused = entry.warren("leave").err(); // it still has a container
        assertTrue(refused.contains(warning), () -> refused + entry.json("peers"));
    }

    @Test
    @Order(10)
    void leavingStopsTheProcess() {
        assertTrue(runsProcess(blocked));
        blocked.warren("leave", "--force").orFail();
        Await.until("the process exits", () -> !runsProcess(blocked));
    }

    @Test
    @Tag("long")
    @Order(11)
    void evictingTheOnlyEntryPointNamesItsClients() {
        member.awaitPing("c", "10.100.0.6");
        Paths.await(member, "second", "relayed by entry");
        member.awaitAlivePeers(2);
        String evicted = member.warren("evict", "entry", "--yes", "--timeout", "0").orFail().err();
        assertTrue(evicted.contains("have no other entry point: second\n"), evicted);
    }
}
