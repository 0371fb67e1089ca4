// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Placement;

class DockerPlacementsTest {
    private final FakeDocker docker = new FakeDocker();
    private final List<RunningContainer> running = new ArrayList<>();
    private final DockerPlacements placements =
            new DockerPlacements(
                    docker, () -> running, () -> Set.of(DockerPlugin.key("attached")), () -> true);

    @BeforeEach
    void createNetworks() {
        docker.answers.put(
                "/networks",
                """
    [{"Name":"back","Driver":"warren"},{"Name":"plain","Driver":"bridge"}]""");
    }

    /// Returns the entry in Docker's list of a container with the alias `db`.
    private String container(String name, String state, String network) {
        String json =
                """
    {"Id":"%s","Names":["/%1$s"],"State":"%s",
     "NetworkSettings":{"Networks":{"%s":{"EndpointID":"","Aliases":null}}}}"""
                        .formatted(name, state, network);
        docker.answers.put("/containers/" + name + "/json", json.replace("null", "[\"db\"]"));
        return json;
    }

    @ParameterizedTest
    @CsvSource({
        "db, exited, back, shop-db-1",
        "db, created, back, shop-db-1",
        "DB.warren.internal, exited, back, shop-db-1",
        "shop-db-1, exited, plain, shop-db-1",
        "db, exited, plain,",
        "db, running, back,",
        "web, exited, back,"
    })
    void findsAStoppedContainerByItsAliasOnAWarrenNetwork(
            String wanted, String state, String network, String found) {
        docker.containers(container("shop-db-1", state, network));

        assertEquals(found, placements.find(wanted).name());
    }

    @ParameterizedTest
    @CsvSource({
        "db, db, bridged, db, RUNNING",
        "db, other, bridged, db, RUNNING",
        "DB, db, '', other, RUNNING",
        "db, db, attached, other, ALIAS_MISSING",
        "db, db, attached, db,",
        "db, other, attached, other,",
        "web, db, bridged, db,"
    })
    void findsARunningContainerByItsServiceOrAlias(
            String wanted, String service, String endpoint, String alias, Placement.State state)
            throws Exception {
        DockerContainer container = run("shop-db-1", service, "False", endpoint, alias);

        assertEquals(state, placements.find(wanted).state());
        assertEquals(List.of(), container.labels().unknown());
    }

    private DockerContainer run(
            String name, String service, String oneOff, String endpoint, String alias)
            throws Exception {
        docker.answers.put(
                "/containers/a/json",
                """
    {"Name":"/%s","State":{"Running":true},
     "Config":{"Labels":{"com.docker.compose.project":"shop","com.docker.compose.service":"%s","com.docker.compose.oneoff":"%s"}},
     "NetworkSettings":{"Networks":{"net":{"EndpointID":"%s","Aliases":["%s"]}}}}"""
                        .formatted(name, service, oneOff, endpoint, alias));
        DockerContainer container = DockerContainer.parse(docker.get("/containers/a/json").body());
        running.add(RunningContainer.of("a", container, Map.of()));
        return container;
    }

    @Test
    void aServiceOfAnotherProjectDoesNotHideTheContainer() throws Exception {
        run("shop-db-run-1", "db", "True", "attached", "other");
        assertEquals(Placement.NONE, placements.find("db"));

        run("blog-db-1", "db", "False", "bridged", "db");
        docker.containers(container("shop-db-1", "exited", "back"));
        assertEquals("shop-db-1", placements.find("db").name());

        run("db", "", "False", "bridged", "db");
        assertEquals("db", placements.find("db").name());
        assertEquals("db", placements.find("DB.warren.internal").name());
    }

    @Test
    void findsARestartingServiceAlthoughDockerDelaysItsInspection() {
        docker.containers(
                container("shop-db-1", "restarting", "back")
                        .replace(
                                "{\"Id\"",
                                "{\"Labels\":{\"com.docker.compose.project\":\"shop\",\"com.docker.compose.service\":\"db\",\"com.docker.compose.oneoff\":\"False\"},\"Id\""));
        docker.answers.put("/containers/shop-db-1/json", "");

        assertEquals(Placement.State.RESTARTING, placements.find("db").state());
    }

    @Test
    void prefersTheReplicaThatKeepsRestarting() {
        docker.containers(
                container("db-2", "exited", "back"), container("db-1", "restarting", "back"));

        assertEquals(
                new Placement(Placement.Kind.OTHER, null, Placement.State.RESTARTING, "db-1", null),
                placements.find("db"));
    }
}
