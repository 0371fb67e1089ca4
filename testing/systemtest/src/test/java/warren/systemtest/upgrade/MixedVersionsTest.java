// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.LeaveRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.SteadyPing;

/// The last release and the current build in one cluster. Each node has a container.
@Tag("root")
@Tag("long")
final class MixedVersionsTest {
    private final String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
    private final String current = Dist.launcher();

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = new WarrenNode(lan.machine("a", 1), old);
    private final WarrenNode b = new WarrenNode(lan.machine("b", 2), current);
    private WarrenNode c;
    private List<WarrenNode> nodes;

    @Test
    void joinRotateUpgradeAndRollBack() {
        c = new WarrenNode(lan.machine("c", 3), old);
        nodes = List.of(a, b, c);
        a.init();
        b.join(a);
        c.startAgent();
        joinByInvitation(c, b);
        nodes.forEach(node -> node.container(container(node), address(node)));
        awaitCluster();
        useCommandLine(old, b);
        useCommandLine(current, a);
        useCommandLine(current, c);

        rotate(a, 2);
        rotate(b, 3);
        rotate(c, 4);
        awaitCluster();

        SteadyPing bystanders = new SteadyPing(b, container(b), address(c));
        a.upgrade(current);
        awaitCluster();
        rotateKey(b);
        rotateKey(c);
        assertEquals(List.of(), bystanders.unanswered());
        c.upgrade(current);
        awaitCluster();

        b.upgrade(old); // all its state was written by the current build
        awaitCluster();
        c.ask(agent -> agent.leave(new LeaveRequest(true)));
        joinByInvitation(c, b);
        reattach(c);
        awaitCluster();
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
        String before = node.ask(AgentCalls::status).key().publicKey();
        node.warren("key", "rotate").orFail();
        assertNotEquals(before, node.ask(AgentCalls::status).key().publicKey());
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

    /// Checks traffic, names, health and versions everywhere.
    private void awaitCluster() {
        for (WarrenNode from : nodes) {
            from.awaitAlivePeers(2);
            for (WarrenNode to : nodes) {
                from.awaitPing(container(from), address(to));
                awaitName(from, container(to), address(to));
            }
            assertFalse(from.ask(AgentCalls::status).problems().toString().contains("cannot read"));
            from.awaitHealthy();
        }
        Map<String, String> versions = new HashMap<>();
        for (WarrenNode node : nodes) {
            String version = node.ask(AgentCalls::status).node().version();
            assertTrue(version.matches("[0-9]+[.].*"), version);
            versions.put(node.machine().name(), version);
        }
        for (WarrenNode node : nodes) {
            node.await(
                    "the peers advertise " + versions,
                    agent ->
                            agent.peers().stream()
                                    .filter(peer -> peer.state().equals("alive"))
                                    .allMatch(
                                            peer ->
                                                    versions.get(peer.name())
                                                            .equals(peer.version())));
        }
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
        assertTrue(verdict.matches("\\S+ reaches .*"), why);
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
