// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.container.ContainerNames;
import warren.agent.node.Agents.Agent;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.FastCurves;
import warren.control.Finding;
import warren.control.Status;

/// What still works while a loop of the agent hangs. Waiting for such a loop fails the test.
@ExtendWith(FastCurves.class)
class StalledLoopsTest {
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, 1);
        a = agents.init("a");
        b = agents.join("b", a);
        a.attach();
        b.attach();
        agents.settle();
    }

    @AfterEach
    void resume() {
        stall(false, "gossip", "paths", "reconcile");
    }

    private void stall(boolean stalled, String... loops) {
        Stream.of(loops).forEach(loop -> a.host().stall(loop, stalled));
    }

    @Test
    void statusWaitsForNoLoopEvenToTestASilentPeer() throws IOException {
        b.powerOff();
        agents.pass(Duration.ofMinutes(1));
        stall(true, "gossip", "paths", "reconcile");
        Status status = a.status();
        assertEquals(1, status.containers().size());
        assertEquals(
                List.of("agent-stalled", "peer-agent-down"),
                status.findings().stream().map(Finding::code).toList());
        b.restart();
    }

    /// Engines do not repeat these requests.
    @Test
    void cleanupThatTimesOutStillHappens() throws IOException {
        Attachments attachments = a.daemon().running().components().dataPlane.attachments;
        var _ = attachments.reserve("held", null);

        a.host().timeOutAfter("reconcile", 0, false);
        assertThrows(IOException.class, () -> attachments.release("held"));
        assertThrows(IOException.class, () -> attachments.detachLink("a"));
        a.host().timeOutAfter("reconcile", Long.MAX_VALUE, false);
        agents.pass(Duration.ofSeconds(1));

        assertEquals(Map.of(), attachments.reserved());
    }

    /// With Docker's own networks, DNS has changed when `docker network disconnect` returns.
    @Test
    void aDisconnectedContainerLeavesDnsBeforeTheNextPass() throws IOException {
        agents.pass(Duration.ofSeconds(2));
        String other = a.resolve(a.container(), "b");
        assertTrue(other.startsWith("10."), other);
        assertTrue(a.resolve("a").contains(a.container().toString()));

        a.daemon().running().components().dataPlane.attachments.detachLink("a");
        stall(true, "reconcile");

        assertFalse(a.resolve(a.container(), "b").contains(other));
        assertFalse(a.resolve("a").contains(a.container().toString()));
    }

    @Test
    void aNameReachesOtherNodesDuringAPass() throws IOException {
        Attachments attachments = a.daemon().running().components().dataPlane.attachments;
        stall(true, "reconcile");
        assertTrue(attachments.reserved().containsKey("a"));
        Map<String, ContainerNames> names = Map.of("a", ContainerNames.of("web"));
        assertThrows(AssertionError.class, () -> attachments.setNames(names), "only saving waits");
        agents.pass(Duration.ofSeconds(2));
        assertTrue(b.resolve("web").contains(a.container().toString()), b.resolve("web"));
    }
}
