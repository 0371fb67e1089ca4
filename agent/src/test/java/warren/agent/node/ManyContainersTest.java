// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.container.FakeAttacher;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.LeaveRequest;
import warren.control.Routes;
import warren.linux.route.Link;

/// Operations on all containers take a few passes and writes, not one for each container.
@ExtendWith(FastCurves.class)
class ManyContainersTest {
    private static final int COUNT = 70;

    @AutoClose private Agents agents;
    private Agent node;
    private FakeAttacher attacher;

    /// The versions of `containers.json` that were on disk while links were deleted.
    private final Set<String> versions = new HashSet<>();

    @BeforeEach
    void attach(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, 1);
        node = agents.init("a");
        attacher = node.host().containers();
        for (int i = 0; i < COUNT; i++) {
            attacher.add("/run/netns/c" + i, i);
            node.daemon()
                    .call(
                            Routes.ATTACH,
                            new AttachRequest("c" + i, "/run/netns/c" + i, null, null));
        }
        attacher.aliveChecks = 0;
        attacher.onUnplug =
                () -> {
                    try {
                        versions.add(Files.readString(node.file("containers.json")));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
    }

    @Test
    void leavingDetachesInBatches() throws IOException {
        node.leave(new LeaveRequest(true));

        assertFalse(node.rawText().contains("link wr"), node.rawText());
        assertEquals(2, versions.size());
        // Each pass checks every container.
        assertTrue(attacher.aliveChecks <= 2 * COUNT, attacher.aliveChecks + " checks");
    }

    @Test
    void theContainersOfTheLastBootAreDetachedTogether() throws IOException {
        node.powerOff();
        attacher.reset();
        node.restart();
        agents.pass(Duration.ofSeconds(1));

        assertEquals(List.of(), node.status().containers());
        assertEquals("[]", Files.readString(node.file("containers.json")));
        assertEquals(1, versions.size());
    }

    @Test
    void attachingAndDetachingReadNeitherTheKernelNorOtherContainers() throws IOException {
        agents.pass(Duration.ofSeconds(5));
        String before = node.rawText();
        int snapshots = node.host().kernel().snapshots();
        attacher.aliveChecks = 0;
        attacher.onUnplug = () -> {};
        attacher.add("/run/netns/new", COUNT);
        node.daemon().call(Routes.ATTACH, new AttachRequest("new", "/run/netns/new", null, null));
        assertEquals(snapshots, node.host().kernel().snapshots());
        assertEquals(0, attacher.aliveChecks);

        String attached = node.rawText();
        agents.pass(Duration.ofMinutes(1));
        assertEquals(attached, node.rawText(), "a full pass finds nothing left to do");

        attacher.aliveChecks = 0;
        node.daemon().call(Routes.DETACH, new DetachRequest("new"));
        assertEquals(0, attacher.aliveChecks);
        assertEquals(before, node.rawText());
    }

    @Test
    void onlyEventsAboutContainersWaitLongerForTheirPass() throws IOException {
        FakeKernel kernel = node.host().kernel();
        agents.pass(Duration.ofSeconds(5));
        node.daemon().running().components().reconciler.passNow();
        attacher.aliveChecks = 0; // each full pass checks every container
        kernel.addLink("wx1", "veth", 1500, null);
        agents.pass(Duration.ofMillis(500));
        assertEquals(0, attacher.aliveChecks);
        agents.pass(Duration.ofMillis(400));
        assertEquals(COUNT, attacher.aliveChecks);

        kernel.addLink("br-0123456789ab", "bridge", 1500, null);
        agents.pass(Duration.ofMillis(150));
        assertEquals(2 * COUNT, attacher.aliveChecks);

        kernel.addLink("veth2", "veth", 1500, null);
        agents.pass(Duration.ofSeconds(3));
        assertEquals(2 * COUNT, attacher.aliveChecks, "another engine's container needs no pass");
    }

    @Test
    void aNewPortOfDockersBridgeIsIsolatedAtOnce() {
        FakeKernel kernel = node.host().kernel();
        Link bridge = kernel.addLink(DockerBridge.NAME, "bridge", 1500, null);
        Link first = kernel.addPort("veth1", bridge);
        agents.pass(Duration.ofSeconds(5));
        assertTrue(kernel.isIsolated(first));
        Link second = kernel.addPort("veth2", bridge);
        agents.pass(Duration.ofMillis(1));
        assertTrue(kernel.isIsolated(second));
    }

    @Test
    void aContainerThatTheRulesetRejectsIsNotAttached() throws IOException {
        attacher.add("/run/netns/new", COUNT);
        node.host().filter().refuse("no");
        AttachRequest request = new AttachRequest("new", "/run/netns/new", null, null);
        assertThrows(IOException.class, () -> node.daemon().call(Routes.ATTACH, request));
        assertEquals(COUNT, node.status().containers().size());
    }

    @Test
    void aBurstOfDeletedLinksLeavesTheRulesetWithoutAFullPass() throws IOException {
        node.daemon().running().components().reconciler.passNow();
        attacher.aliveChecks = 0;
        for (int i = 0; i < 20; i++) {
            node.daemon().running().components().dataPlane.attachments.detachLink("c" + i);
        }
        agents.pass(Duration.ofMillis(200));
        assertEquals(COUNT - 20, node.host().filter().render().lines().count());
        assertEquals(0, attacher.aliveChecks);
    }
}
