// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;

class DockerInventoryTest {
    private static final String A = DockerPlugin.key("a");
    private static final String B = DockerPlugin.key("b");

    private final FakeDocker docker = new FakeDocker();
    private final List<Runnable> requests = new ArrayList<>();
    private final List<Runnable> results = new ArrayList<>();
    private final DockerInventory inventory =
            new DockerInventory(docker, requests::add, results::add, () -> 0, Map::of);

    /// A container on `warren`, with extra endpoint fields, and on a bridge.
    private void container(String id, String name, String fields) {
        docker.answers.put(
                "/containers/" + id + "/json",
                """
    {"Name":"/%2$s","State":{"Health":{"Status":"starting"}},
     "Config":{"Labels":{"com.docker.compose.service":"label"}},
     "NetworkSettings":{"Networks":{"warren":{"EndpointID":"%1$s"%3$s},
       "bridge":{"EndpointID":"x","Aliases":["never"]},
       "local":{"EndpointID":"y","NetworkID":"n","Aliases":["Local-%1$s"]}}}}"""
                        .formatted(id, name, fields));
    }

    private void completeLast() {
        requests.removeLast().run();
        results.removeLast().run();
    }

    private Map<String, ContainerNames> names() {
        return inventory.names(Set.of(A, B), inventory.shares(Set.of(A, B)));
    }

    @Test
    void readsOldAndNewApiVersions() {
        container(
                "a",
                "web",
                ",\"Aliases\":[\"5a1e\",\"host\"],\"Links\":[\"db\",\"db:SQL\",\"/db:/web/old\"]");
        container("b", "db", ",\"Aliases\":null,\"DNSNames\":[\"db\",\"s3.test\"]");
        inventory.resync(Set.of("a", "b"));
        completeLast();
        assertEquals(Map.of(), names(), "the bridge's other names are not known yet");
        completeLast();
        Set<String> local = Set.of("local-a", "local-b");
        assertEquals(
                Map.of(
                        A,
                        new ContainerNames(
                                "web",
                                List.of("5a1e", "host"),
                                "warren",
                                new Availability(true, Readiness.STARTING, List.of(), true),
                                Map.of("db", "db", "sql", "db", "old", "db"),
                                local,
                                ComposeProject.NONE,
                                DataSet.NONE,
                                "a"),
                        B,
                        new ContainerNames(
                                "db",
                                List.of("s3.test"),
                                "warren",
                                new Availability(true, Readiness.STARTING, List.of(), true),
                                Map.of(),
                                local,
                                ComposeProject.NONE,
                                DataSet.NONE,
                                "b")),
                names());
    }

    @Test
    void aSlowContainerDoesNotDelayAnother() {
        container("b", "db", "");
        inventory.resync(Set.of("a"));
        inventory.apply(new DockerEvent("connect", "b", "w", ""));
        completeLast();
        assertEquals(Set.of(B), names().keySet());
    }

    @Test
    void aChangeDuringAnInspectionIsNotLost() {
        container("a", "old", "");
        inventory.apply(new DockerEvent("start", "a", "", ""));
        requests.removeLast().run();
        container("a", "new", "");
        inventory.apply(new DockerEvent("rename", "a", "", ""));
        results.removeLast().run();
        completeLast();
        assertEquals(List.of("new"), names().values().stream().map(ContainerNames::title).toList());
    }

    /// @param labels besides those of the project and the service
    private void service(String id, String service, String labels, String alias) {
        docker.answers.put(
                "/containers/" + id + "/json",
                """
                {"Name":"/%1$s","State":{"Running":true},"HostConfig":{"AutoRemove":true,"VolumesFrom":[%5$s]},
                 "NetworkSettings":{"Networks":{"warren":{"EndpointID":"%1$s","Aliases":["%2$s","%4$s"]}}},
                 "Config":{"Labels":{"com.docker.compose.project":"one","com.docker.compose.service":"%2$s"%3$s}}}"""
                        .formatted(
                                id,
                                service,
                                labels,
                                alias,
                                alias.equals("borrower") ? "\"x\"" : ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        ,"com.docker.compose.oneoff":"False"   | one-web-1 | READY    | web | true
        ,"com.docker.compose.oneoff":"True"    | one-web-0 | READY    | web | false
        ,"com.docker.compose.hook":"pre_start" | other     | STARTING | web | false
        ''                                     | one-web-0 | STARTING | web | false
        ''                                     | borrower  | STARTING | web | false
        ''                                     | other     | READY    | ''  | false
        """)
    void aHookIsNeverReadyAndOnlyAReplicaReservesItsService(
            String labels, String alias, Readiness readiness, String service, boolean reserves) {
        service("a", "web", labels, alias);
        inventory.resync(Set.of("a"));
        completeLast();

        assertEquals(readiness, names().get(A).availability().readiness());
        assertEquals(new ComposeProject("one", service), names().get(A).project());
        assertEquals(
                reserves ? Set.of(ServiceId.hashed("one", "web")) : Set.of(),
                inventory.contents().services());
    }

    @Test
    void theContentsAreIncompleteWhileAContainerIsUnknown() {
        container("a", "web", "");
        assertFalse(inventory.contents().isComplete(), "Docker has not listed its containers");
        inventory.resync(Set.of("a"));
        assertFalse(inventory.contents().isComplete(), "the container is not inspected");
        completeLast();
        assertTrue(inventory.contents().isComplete());
    }
}
