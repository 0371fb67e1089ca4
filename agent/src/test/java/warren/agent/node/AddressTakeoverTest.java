// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// Moves a fixed address from node a to node b, and watches from node c.
@ExtendWith(FastCurves.class)
class AddressTakeoverTest {
    private static final IpAddress FIXED = IpAddress.parse("10.100.0.5");

    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private Agent c;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        c.attach();
        agents.pass(Duration.ofSeconds(5));
    }

    @Test
    void aDeadNodesAddressMovesOnceThatNodeIsForgotten() throws IOException {
        attach(a, FIXED);
        cutOff(a);

        RefusedException refused = assertThrows(RefusedException.class, () -> attach(b, FIXED));
        assertEquals("10.100.0.5 belongs to node a, which is dead", refused.problem().cause());
        String id = a.saved().identity().id().toString(); // b might have the same name
        assertTrue(
                String.valueOf(refused.problem().remedy()).contains("`warren forget " + id + "`"));

        b.daemon().call(Routes.FORGET, new NodeRequest("a"));
        attach(b, FIXED);
        assertServes(b, FIXED);
    }

    @Test
    void aReturningNodeGetsItsAddressBackOnlyOnceTheSuccessorReleasesIt() throws IOException {
        attach(a, FIXED);
        cutOff(a);
        b.daemon().call(Routes.FORGET, new NodeRequest("a"));
        attach(b, FIXED);

        agents.unite();
        agents.pass(Duration.ofSeconds(90));
        assertServes(b, FIXED);
        assertTrue(conflict(a).cause().contains("node b ("), conflict(a).cause());

        b.daemon().call(Routes.DETACH, new DetachRequest("db"));
        agents.pass(Duration.ofSeconds(5));
        assertServes(a, FIXED);
    }

    @Test
    void aConflictWithADeadNodeIsReportedUntilThatNodeIsForgotten() throws IOException {
        agents.network().connect((one, other) -> (one == b.host()) == (other == b.host()));
        attach(a, FIXED);
        // A few claims first, so that b's is the later one.
        for (int i = 10; i < 14; i++) {
            attach(b, "c" + i, IpAddress.parse("10.100.0." + i));
        }
        attach(b, FIXED);
        cutOff(a);

        Finding conflict = conflict(b);
        assertTrue(conflict.cause().contains("which is dead"), conflict.cause());
        assertStable(b, FIXED);

        String command = String.valueOf(conflict.command());
        assertTrue(command.startsWith("warren forget "), command);
        b.daemon()
                .call(Routes.FORGET, new NodeRequest(command.substring("warren forget ".length())));
        agents.pass(Duration.ofSeconds(5));
        assertServes(b, FIXED);
    }

    @Test
    void anUnusedAddressInADeadNodesBlockMovesAtOnce() throws IOException {
        MemoryContainer gone = MemoryContainer.start(a, "gone", null, null);
        gone.stop();
        agents.pass(Duration.ofSeconds(3));
        cutOff(a);
        attach(b, gone.address());
        assertServes(b, gone.address());
    }

    @Test
    void anAutomaticAddressMovesRightAfterItsContainerStops() throws IOException {
        MemoryContainer old = MemoryContainer.start(a, "old", null, null);
        agents.pass(Duration.ofSeconds(3));
        old.stop();
        attach(b, old.address());
        assertServes(b, old.address());
    }

    @Test
    void aContainerKeepsItsAutomaticAddressWhileItsAgentIsStopped() throws IOException {
        IpAddress address = MemoryContainer.start(a, "shop", null, null).address();
        agents.pass(Duration.ofSeconds(3));
        a.kill();
        RefusedException early = assertThrows(RefusedException.class, () -> attach(b, address));
        assertEquals(address + " is in use on node a by shop", early.problem().cause());

        agents.pass(Duration.ofSeconds(90));
        RefusedException late =
                assertThrows(
                        RefusedException.class,
                        () -> MemoryContainer.startUnnamed(b, "new", address, null));
        assertTrue(
                late.problem().line().matches(".*node a by shop.*warren forget.*"), late::toString);
        assertEquals(a.host().tunnel().publicKey(), c.host().tunnel().route(address));

        b.daemon().call(Routes.FORGET, new NodeRequest("a"));
        attach(b, address);
        assertServes(b, address);
    }

    @Test
    void whyNamesAnAddressConflict() throws IOException {
        attach(b, "loser", FIXED);
        agents.pass(Duration.ofSeconds(3));
        cutOff(b);
        a.daemon().call(Routes.FORGET, new NodeRequest("b"));
        attach(a, FIXED);
        MemoryContainer.start(b, "client", null, null);
        agents.unite();
        agents.pass(Duration.ofSeconds(90));

        for (WhyRequest path :
                List.of(
                        new WhyRequest("client", "db"),
                        new WhyRequest("client", "loser"),
                        new WhyRequest("loser", "client"),
                        new WhyRequest("loser", "c"))) {
            Explanation result = b.daemon().call(Routes.WHY, path);
            assertEquals(
                    conflict(b).cause(), result.findings().getFirst().cause(), result::toString);
            assertFalse(result.toString().contains("another program"), result::toString);
            assertEquals(path.to().equals("db"), result.good(), result::toString);
        }
    }

    private void cutOff(Agent node) {
        agents.network().connect((one, other) -> (one == node.host()) == (other == node.host()));
        agents.pass(Duration.ofSeconds(90));
    }

    private void attach(Agent node, IpAddress address) throws IOException {
        attach(node, "db", address);
        agents.pass(Duration.ofSeconds(3));
    }

    private static void attach(Agent node, String name, IpAddress address) throws IOException {
        String netns = "/run/netns/" + name;
        node.host().containers().add(netns, address.low());
        node.daemon().call(Routes.ATTACH, new AttachRequest(name, netns, address.toString(), null));
    }

    private static List<Finding> conflicts(Agent node) {
        return node.status().findings().stream()
                .filter(finding -> finding.code().equals("address-conflict"))
                .toList();
    }

    private static Finding conflict(Agent node) {
        assertEquals(1, conflicts(node).size(), node.status().problems().toString());
        return conflicts(node).getFirst();
    }

    private void assertServes(Agent node, IpAddress address) {
        assertEquals(List.of(), conflicts(node));
        String link = agents.network().route(c.host(), c.container(), address);
        assertTrue(String.valueOf(link).startsWith("wr"), "the packet ends on " + link);
        assertEquals(link, node.host().kernel().route(address));
        assertNotNull(agents.network().route(node.host(), address, c.container()), "the reply");
        assertStable(b, address);
    }

    private void assertStable(Agent node, IpAddress address) {
        String link = node.host().kernel().route(address);
        for (int i = 0; i < 140; i++) {
            agents.pass(Duration.ofMillis(250));
            assertEquals(link, node.host().kernel().route(address), "the route keeps moving");
        }
    }
}
