// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.cluster.node.FastCurves;
import warren.control.AttachRequest;
import warren.control.NetworkRequest;
import warren.control.RefusedException;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
class ContainerListTest {
    @Test
    void listsContainersOfAllNodesButNotTheNodes(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("a");
            Agents.Agent b = agents.join("b", a);
            agents.pass(Duration.ofSeconds(10));
            assertEquals(List.of(), rows(a));

            b.attach(); // a container with its node's name
            String subnet =
                    a.daemon()
                            .call(Routes.CREATE_NETWORK, new NetworkRequest("shop", null, false))
                            .get()
                            .networks()
                            .getFirst()
                            .subnet();
            String address = subnet.replaceFirst("0/.*", "9");
            a.host().containers().add("/run/netns/db", 1);
            a.daemon().call(Routes.ATTACH, new AttachRequest("db", "/run/netns/db", address, null));
            agents.pass(Duration.ofSeconds(10));
            List<String> expected =
                    List.of(
                            "b b warren " + b.container() + " running",
                            "db a shop " + address + " running");
            assertEquals(expected, rows(a));
            assertEquals(expected, rows(b));

            b.powerOff();
            agents.pass(Duration.ofSeconds(30));
            assertEquals("b b warren " + b.container() + " unknown", rows(a).getFirst());
        }
    }

    @Test
    void everyNodeShowsThatAHealthCheckPasses(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("a");
            Agents.Agent b = agents.join("b", a);
            agents.pass(Duration.ofSeconds(10));
            b.attach();
            var healthy = new Availability(true, Readiness.READY, List.of(), true);
            var names =
                    new ContainerNames(
                            "web",
                            List.of(),
                            "warren",
                            healthy,
                            Map.of(),
                            Set.of(),
                            ComposeProject.NONE,
                            DataSet.NONE,
                            "");
            b.daemon().running().components().dataPlane.attachments.setNames(Map.of("b", names));
            agents.pass(Duration.ofSeconds(10));
            for (Agents.Agent each : List.of(a, b)) {
                assertEquals(List.of("web b warren " + b.container() + " running"), rows(each));
                assertEquals(
                        "healthy", each.daemon().call(Routes.CONTAINERS).getFirst().stateText());
            }
            b.powerOff();
            agents.pass(Duration.ofSeconds(30));
            assertEquals("unknown", a.daemon().call(Routes.CONTAINERS).getFirst().stateText());
        }
    }

    private static List<String> rows(Agents.Agent agent) throws IOException {
        return agent.daemon().call(Routes.CONTAINERS).stream()
                .map(
                        it ->
                                String.join(
                                        " ",
                                        it.name(),
                                        it.node(),
                                        it.network(),
                                        it.address(),
                                        it.state()))
                .toList();
    }

    @Test
    void aPathThatNoFileCanHaveIsRefused(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        try (Agents agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("a");
            for (String path : List.of("/run/netns/\ud800", "/run/netns/\0")) {
                var request = new AttachRequest("db", path, null, null);
                String message =
                        assertThrows(
                                        RefusedException.class,
                                        () -> a.daemon().call(Routes.ATTACH, request))
                                .getMessage();
                assertTrue(message.startsWith("not the path of a network namespace"), message);
            }
        }
    }
}
