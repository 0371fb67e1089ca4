// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.control.ControlClient;
import warren.control.InitRequest;
import warren.control.LeaveRequest;
import warren.control.PeerStatus;
import warren.control.WhyRequest;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// Commit 3e15212, a later release and the current build in one cluster. Each node has a container.
@Tag("root")
@Tag("long")
@Tag("scalable")
final class MixedVersionsTest {
    private final String old = Fixtures.path("old-release", "3e15212");
    private final String current = Dist.launcher();

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = new WarrenNode(lan.machine("a", 1), old);
    private final WarrenNode b = new WarrenNode(lan.machine("b", 2), current);
    private WarrenNode c;
    private List<WarrenNode> nodes;

    static List<String> releases() {
        return Variants.of(List.of("110ed4d3", "44c7da73"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void joinRotateUpgradeAndRollBack(String release) {
        String previous = Fixtures.path("old-release", release);
        c = new WarrenNode(lan.machine("c", 3), previous);
        nodes = List.of(a, b, c);
        a.init();
        b.join(a);
        c.startAgent();
        joinByInvitation(c, b);
        nodes.forEach(node -> node.container(container(node), address(node)));
        awaitCluster(b, c);
        useCommandLine(old, b);
        useCommandLine(previous, b);
        useCommandLine(current, a);
        useCommandLine(current, c);

        rotate(a, 2);
        rotate(b, 3);
        rotate(c, 4);
        awaitCluster(b, c);

        SteadyPing bystanders = new SteadyPing(b, container(b), address(c));
        a.upgrade(current);
        awaitCluster(a, b, c);
        rotateKey(b);
        rotateKey(c);
        assertEquals(List.of(), bystanders.unanswered());
        c.upgrade(current);
        awaitCluster(a, b, c);

        b.upgrade(previous); // all its state was written by the current build
        awaitCluster(a, b, c);
        c.ask(agent -> agent.leave(new LeaveRequest(true)));
        joinByInvitation(c, b);
        reattach(c);
        awaitCluster(a, b, c);
    }

    /// An older agent calls a slow peer unreachable, which `why` must not repeat.
    @Test
    void aPredictionForAnOlderSourceAllowsForASlowPath() {
        c = new WarrenNode(lan.machine("c", 3), current);
        nodes = List.of(a, b, c);
        a.init();
        b.join(a);
        c.join(a);
        nodes.forEach(node -> node.container(container(node), address(node)));
        awaitCluster(b, c);
        lan.delay(1, Duration.ofMillis(1200));
        for (WarrenNode target : List.of(b, c)) {
            var why = b.ask(agent -> agent.why(new WhyRequest(container(a), container(target))));
            assertTrue(why.good(), why.verdict());
        }
    }

    private static void joinByInvitation(WarrenNode node, WarrenNode issuer) {
        String invitation = issuer.warren("invite").orFail().out();
        node.warrenReading(invitation, "join", "-", "--name", node.machine().name()).orFail();
    }

    private void reattach(WarrenNode node) {
        node.machine().sh("ip netns delete " + container(node));
        node.container(container(node), address(node));
    }

    private static void rotateKey(WarrenNode node) {
        String before = node.ask(ControlClient::status).key().publicKey();
        node.warren("key", "rotate").orFail();
        assertNotEquals(before, node.ask(ControlClient::status).key().publicKey());
    }

    @Test
    void aNodeWithAFullRecordUpgradesAndRotates() {
        // 1030 of 1032 bytes once the node has an address block
        List<String> endpoints = List.of("10.9.0.1", host('x'), host('y'), host('z'));
        a.startAgent();
        a.ask(agent -> agent.init(new InitRequest("a".repeat(42), null, endpoints)));
        a.await("it has a block", agent -> !agent.status().node().blocks().isEmpty());

        a.upgrade(current);
        a.awaitProblem("peers do not learn its capabilities and version");
        assertEquals(4, a.ask(ControlClient::status).node().endpoints().size());

        assertEquals(2, a.json("secret", "rotate").path("epoch").asInt());
        a.awaitProblem("do not learn its endpoint " + host('z'));
    }

    private static String host(char letter) {
        return (String.valueOf(letter).repeat(40) + ".").repeat(6) + "invalid";
    }

    private void rotate(WarrenNode initiator, int epoch) {
        SteadyPing ping = new SteadyPing(a, container(a), address(b));
        initiator.warren("secret", "rotate").orFail();
        for (WarrenNode node : nodes) {
            node.await(
                    "all hold secret " + epoch,
                    agent ->
                            agent.secret().epoch() == epoch
                                    && agent.secret().ready() == nodes.size());
        }
        assertEquals(List.of(), ping.unanswered());
    }

    /// Checks traffic, names and health everywhere, and the versions of all but 3e15212.
    private void awaitCluster(WarrenNode... upgraded) {
        for (WarrenNode from : nodes) {
            from.awaitAlivePeers(2);
            for (WarrenNode to : nodes) {
                from.awaitPing(container(from), address(to));
                awaitName(from, container(to), address(to));
            }
            assertFalse(
                    from.ask(ControlClient::status).problems().toString().contains("cannot read"));
            from.awaitHealthy();
        }
        Map<String, String> versions = new HashMap<>();
        for (WarrenNode node : upgraded) {
            String version = node.ask(ControlClient::status).node().version();
            assertTrue(version.matches("[0-9]+[.].*"), version);
            versions.put(node.machine().name(), version);
        }
        for (WarrenNode node : upgraded) {
            node.await(
                    "only these advertise a version: " + versions,
                    agent ->
                            agent.peers().stream()
                                    .filter(peer -> peer.state().equals("alive"))
                                    .allMatch(peer -> advertises(peer, versions.get(peer.name()))));
        }
    }

    private static boolean advertises(PeerStatus peer, @Nullable String version) {
        return Objects.equals(peer.version(), version)
                && peer.capabilities().isEmpty() == (version == null);
    }

    private void useCommandLine(String launcher, WarrenNode node) {
        Map.of(
                        "status",
                        address(node),
                        "peers",
                        "alive",
                        "addresses",
                        "10.100.0.0/16",
                        "token",
                        "warren1.",
                        "secret status --json",
                        "epoch")
                .forEach(
                        (command, expected) -> {
                            String output = node.machine().sh("'" + launcher + "' " + command);
                            assertTrue(output.contains(expected), command + ": " + output);
                        });
        String why =
                node.machine().run(launcher, "why", container(node), address(c)).orFail().out();
        String verdict = why.lines().findFirst().orElseThrow();
        assertTrue(verdict.matches("\\S+ (reaches|answers|on c answers its own node\\b).*"), why);
    }

    private static void awaitName(WarrenNode from, String name, String address) {
        Await.until(
                container(from) + " resolves " + name,
                () ->
                        from.inContainer(
                                        container(from),
                                        "dig",
                                        "+short",
                                        "@169.254.1.1",
                                        name + ".warren.internal")
                                .out()
                                .strip()
                                .equals(address));
    }

    private static String container(WarrenNode node) {
        return "on-" + node.machine().name();
    }

    private String address(WarrenNode node) {
        return "10.100.0." + (10 + nodes.indexOf(node));
    }
}
