// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.membership.feature.NodeCore;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.DescriptionMessage;
import warren.agent.naming.discovery.Descriptions;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.names.ShareMarker;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.store.NamesFile;
import warren.control.ClusterContainer;
import warren.control.DetachRequest;
import warren.control.Explanation;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.http.UnixHttp;
import warren.net.IpAddress;

/// Whole agents in memory, of which `proxy` serves discovery. The test plays Docker.
@ExtendWith(FastCurves.class)
class DiscoveryAgentsTest {
    private static final Map<String, String> WEB = Map.of("traefik.rule", "x".repeat(12_000));

    @AutoClose private Agents agents;

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private String socket = "discovery";
    private Agents.Agent proxy;
    private Agents.Agent b;
    private Agents.Agent c;

    @BeforeEach
    void threeNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        proxy = agents.init("a");
        proxy.configure("discovery = warren");
        pass(1);
        b = agents.join("b", proxy);
        c = agents.join("c", proxy);
        pass(10);
        agents.attachAll();
        pass(10);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    private void share(Agents.Agent node, EncodedDescription description, Readiness readiness)
            throws IOException {
        node.daemon().running().components().discovery.own().set(List.of(description));
        announce(node, description, readiness);
    }

    private void announce(Agents.Agent node, EncodedDescription description, Readiness readiness)
            throws IOException {
        var availability =
                new Availability(
                        readiness != Readiness.UNHEALTHY,
                        readiness,
                        List.of(description.toShare(readiness)),
                        false);
        node.daemon()
                .running()
                .components()
                .dataPlane
                .attachments
                .setNames(
                        Map.of(
                                node.name(),
                                new ContainerNames(
                                        "web",
                                        List.of(),
                                        "warren",
                                        availability,
                                        Map.of(),
                                        Set.of(),
                                        ComposeProject.NONE,
                                        DataSet.NONE,
                                        "")));
        pass(2);
    }

    private UnixHttp connect() throws IOException {
        return new UnixHttp(
                proxy.runDirectory().resolve(socket).resolve("docker.sock"), Duration.ofMinutes(1));
    }

    /// The sorted names in the API; null while it refuses connections.
    private String listed() throws IOException {
        try (UnixHttp http = connect()) {
            return JsonMapper.shared()
                    .readTree(http.send("GET", "/containers/json", new byte[0]).body())
                    .valueStream()
                    .map(it -> it.at("/Names/0").stringValue().substring(1))
                    .sorted()
                    .collect(Collectors.joining(" "));
        } catch (ConnectException _) {
            return null;
        }
    }

    private void assertNeverListsOtherThan(String expected) throws IOException {
        for (int step = 0; step < 60; step++) {
            assertEquals(expected, Objects.requireNonNullElse(listed(), expected), "step " + step);
            agents.pass(Duration.ofMillis(10L * step));
        }
        assertEquals(expected, listed());
    }

    private boolean reports(ProblemCode code) {
        return code.isIn(proxy.diagnoses());
    }

    @Test
    void eachStateReachesTheOtherNodes() throws IOException {
        for (Readiness state : Readiness.values()) {
            share(b, Descriptions.of(1, "one", WEB), state);
            assertEquals("one", listed());
            for (Agents.Agent node : List.of(b, c)) {
                ClusterContainer row = node.daemon().call(Routes.CONTAINERS).getLast();
                assertEquals(state.label(), row.readiness());
                assertEquals(state == Readiness.UNHEALTHY ? "unhealthy" : "running", row.state());
                Explanation why = node.daemon().call(Routes.WHY, new WhyRequest(null, "web"));
                assertEquals(state != Readiness.PAUSED, why.good(), why.toString());
                assertTrue(
                        why.steps().toString().contains(") is " + state.label()), why.toString());
            }
        }
        assertEquals(
                List.of("traefik.rule"), proxy.daemon().call(Routes.SHARED).getFirst().labels());
        assertEquals(List.of(), c.daemon().call(Routes.SHARED).getFirst().labels());
        assertFalse(
                Files.exists(c.runDirectory().resolve("discovery"))
                        || Files.exists(c.file(NodeFiles.DESCRIPTIONS)));
    }

    @Test
    void aDeadNodesContainerLeavesOnlyForAReadyReplica() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        share(c, Descriptions.of(2, "other", Map.of()), Readiness.READY);
        b.powerOff();
        pass(20);
        assertEquals("one other", listed());
        share(c, Descriptions.of(3, "two", WEB), Readiness.STARTING);
        assertEquals("one two", listed());
        share(c, Descriptions.of(3, "two", WEB), Readiness.READY);
        assertEquals("two", listed());
        proxy.restart();
        assertNeverListsOtherThan("two");
    }

    @ParameterizedTest
    @CsvSource({"web, two", "api, one two"})
    void aStoppingContainerYieldsToTheSameRouteWhateverElseIsShared(String service, String expected)
            throws IOException {
        String port = "traefik.http.services.%s.loadbalancer.server.port";
        share(
                b,
                Descriptions.of(1, "one", Map.of(port.formatted("web"), "80")),
                Readiness.STOPPING);
        share(
                c,
                Descriptions.of(
                        2, "two", Map.of(port.formatted(service), "80", "prometheus.port", "9100")),
                Readiness.READY);
        assertEquals(expected, listed());
    }

    /// Traefik needs another 2 s to apply the change.
    @Test
    void aReplicaLeavesSoonAfterAPowerCut() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        share(c, Descriptions.of(2, "two", WEB), Readiness.READY);
        b.powerOff();
        pass(15);
        assertEquals("two", listed());
    }

    @Test
    void noRestartShortensTheList() throws IOException {
        share(proxy, Descriptions.of(1, "local", Map.of()), Readiness.READY);
        share(b, Descriptions.of(2, "remote", WEB), Readiness.READY);
        b.restart();
        assertNeverListsOtherThan("local remote");
        b.kill();
        pass(120);
        proxy.restart();
        assertNeverListsOtherThan("local remote");
    }

    @Test
    void damagedCachesAreFetchedAgainBeforeTheSocketOpens() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        proxy.kill();
        Path file = savedFile(b);
        Files.writeString(
                file, Files.readString(file, ISO_8859_1).replace("one", "bad"), ISO_8859_1);
        Files.delete(proxy.file("names"));
        b.daemon().running().components().discovery.own().set(List.of());
        proxy.restart();
        pass(3);
        assertNull(listed());
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        assertNeverListsOtherThan("one");
    }

    private Path savedFile(Agents.Agent node) {
        return proxy.file(NodeFiles.DESCRIPTIONS).resolve(node.status().node().id());
    }

    @Test
    void aRenamedContainerStaysListedWhileItsDescriptionIsMissing() throws IOException {
        share(b, Descriptions.of(1, "old", WEB), Readiness.READY);
        announce(b, Descriptions.of(1, "new", WEB), Readiness.READY);
        assertNeverListsOtherThan("old");
        assertTrue(reports(ProblemCode.DISCOVERY_INCOMPLETE));
        share(b, Descriptions.of(1, "new", WEB), Readiness.READY);
        pass(2);
        assertEquals("new", listed());
        assertFalse(reports(ProblemCode.DISCOVERY_INCOMPLETE));
    }

    @Test
    void aChangeOfHealthReachesASubscriberAndSurvivesARestart() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        try (UnixHttp http = connect()) {
            var events =
                    new BufferedReader(
                            new InputStreamReader(
                                    http.send("GET", "/events", new byte[0]).body(), ISO_8859_1));
            events.readLine();
            share(b, Descriptions.of(1, "one", WEB), Readiness.STARTING);
            assertTrue(events.readLine().contains("health_status: starting"));
        }
        b.restart();
        pass(5);
        assertEquals("starting", c.daemon().call(Routes.CONTAINERS).getLast().readiness());
    }

    /// The health of a container is unknown while its agent is stopped.
    @ParameterizedTest
    @CsvSource({"example.com:5000/shop:2, two", "redis:1, one two"})
    void aContainerWithoutAnAgentYieldsOnlyToItsOwnService(String image, String expected)
            throws IOException {
        Description two = Descriptions.of(2, "two", WEB).decode();
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        share(
                c,
                EncodedDescription.of(
                        new Description(
                                        two.id(),
                                        true,
                                        "two",
                                        image,
                                        two.share(),
                                        two.ports(),
                                        two.labels(),
                                        two.variables(),
                                        0)
                                .encode()),
                Readiness.READY);
        NodeId stopped = b.daemon().running().components().core.self();
        b.kill();
        pass(60);
        assertTrue(proxy.daemon().running().components().core.map().get().carriesTraffic(stopped));
        assertEquals(expected, listed());
    }

    @Test
    void aForgottenNodeGetsNoDescription() throws IOException {
        EncodedDescription description = Descriptions.of(1, "one", Map.of());
        share(b, description, Readiness.READY);
        NodeCore asking = c.daemon().running().components().core;
        IpAddress owner = IpAddress.parse(b.status().node().address());
        List<DescriptionMessage> pieces = new ArrayList<>();
        asking.socket()
                .subscribe(
                        DescriptionMessage::parse,
                        DescriptionMessage::input,
                        (_, it) -> pieces.add(it));
        byte[] request =
                new DescriptionMessage.Request(description.shortId(), description.hash(), 0)
                        .encode();
        asking.socket().send(owner, request);
        c.daemon().running().components().joins.server.close();
        asking.gossip().stop();
        pass(20);
        assertEquals(1, pieces.size());
        b.daemon().call(Routes.FORGET, new NodeRequest("c"));
        pass(2);
        asking.socket().send(owner, request);
        pass(2);
        assertEquals(1, pieces.size());
    }

    /// Pages travel separately, so a marker that moved could be missing for a while.
    @Test
    void aNewStateTakesThePageOfTheOldOne() throws IOException {
        NodeComponents owner = b.daemon().running().components();
        owner.reconciler.stop();
        List<NamedAddress> names = new ArrayList<>();
        IntStream.range(0, 100)
                .forEach(i -> names.add(new NamedAddress("x".repeat(30) + i, IpAddress.v4(i))));
        owner.gossip.names().publish(List.copyOf(names));
        names.subList(0, 5).clear();
        names.add(new NamedAddress("changed", names.removeLast().address()));
        owner.gossip.names().publish(names);
        pass(20);
        NamePage page =
                NamesFile.parse(Files.readAllBytes(b.file(NodeFiles.NAMES))).stream()
                        .filter(it -> it.names().contains(names.getLast()))
                        .findFirst()
                        .orElseThrow();
        assertTrue(page.names().contains(names.get(names.size() - 2)), page.toString());
    }

    @Test
    void clonedHostsKeepBothContainers() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        share(c, Descriptions.of(1, "one", WEB), Readiness.READY);
        assertEquals("one one", listed());
    }

    @Test
    void aNodeCannotOfferAnotherNodesAddress() throws IOException {
        EncodedDescription description = Descriptions.of(1, "one", WEB);
        share(b, description, Readiness.READY);
        NodeComponents hostile = b.daemon().running().components();
        hostile.reconciler.stop();
        hostile.gossip
                .names()
                .publish(
                        List.of(
                                new NamedAddress(
                                        ShareMarker.encode(description.toShare(Readiness.READY)),
                                        c.container())));
        pass(2);
        assertEquals("", listed());
    }

    @Test
    void labelsStayOnDiskOnlyWhileTheyAreServed() throws IOException {
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        assertTrue(Files.exists(savedFile(b)));
        proxy.configure("discovery = Front");
        pass(70);
        assertEquals("", listed());
        assertFalse(Files.exists(savedFile(b)));
        assertTrue(reports(ProblemCode.UNKNOWN_NETWORK));
        proxy.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("Front", null, false));
        pass(2);
        assertFalse(reports(ProblemCode.UNKNOWN_NETWORK));
        proxy.configure("discovery = off");
        assertNull(listed());
        assertFalse(Files.exists(proxy.file(NodeFiles.DESCRIPTIONS)));
    }

    private static EncodedDescription composed(int number, String name, String project) {
        return Descriptions.of(
                number,
                name,
                Map.of(
                        "com.docker.compose.project",
                        project,
                        "com.docker.compose.service",
                        "app",
                        "traefik.router" + number,
                        "x"));
    }

    @Test
    void aReplacementWithOtherLabelsSupersedesADeadNodesContainer() throws IOException {
        share(b, composed(1, "old", "shop"), Readiness.READY);
        share(c, composed(2, "blog", "blog"), Readiness.READY);
        b.powerOff();
        pass(20);
        assertEquals("blog old", listed());
        assertTrue(
                proxy.diagnoses().stream()
                        .filter(ProblemCode.DISCOVERY_STALE::matches)
                        .anyMatch(it -> it.line().contains("old@b")));
        share(c, composed(3, "new", "shop"), Readiness.READY);
        assertEquals("new", listed());
        assertFalse(reports(ProblemCode.DISCOVERY_STALE));
    }

    @Test
    void aStoppingContainerStaysUntilAReplicaIsReady() throws IOException {
        share(b, Descriptions.of(1, "web", Map.of("traefik.old", "x")), Readiness.STOPPING);
        share(c, Descriptions.of(2, "web", Map.of("traefik.new", "x")), Readiness.STARTING);
        assertEquals("web web", listed());
        try (UnixHttp http = connect()) {
            assertEquals(
                    "healthy",
                    JsonMapper.shared()
                            .readTree(
                                    http.send("GET", "/containers/web@b/json", new byte[0]).body())
                            .at("/State/Health/Status")
                            .stringValue());
        }
        share(c, Descriptions.of(2, "web", Map.of("traefik.new", "x")), Readiness.READY);
        assertEquals("web", listed());
    }

    @Test
    void aStoppedAgentCostsNoRouteThatOnlyItsContainerDefines() throws IOException {
        share(b, composed(1, "one", "shop"), Readiness.READY);
        share(c, composed(2, "two", "shop"), Readiness.READY);
        b.kill();
        pass(60);
        assertEquals("one two", listed());
    }

    @Test
    void eachNetworkHasItsOwnSocket() throws IOException {
        proxy.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("front", null, false));
        proxy.configure("discovery = warren, front");
        pass(10);
        share(b, Descriptions.of(1, "one", WEB), Readiness.READY);
        socket = "discovery-warren";
        assertEquals("one", listed());
        socket = "discovery-front";
        assertEquals("", listed());
        c.daemon().call(Routes.DETACH, new DetachRequest("c"));
        c.attach(
                proxy.daemon().call(Routes.NETWORKS).networks().stream()
                        .filter(it -> it.name().equals("front"))
                        .findFirst()
                        .orElseThrow()
                        .subnet());
        share(c, Descriptions.of(2, "two", Map.of()), Readiness.READY);
        pass(5);
        assertEquals("two", listed());
        socket = "discovery-warren";
        assertEquals("one", listed());
    }

    @ParameterizedTest
    @CsvSource({
        "traefik.http.services.shop.loadbalancer.server.port, new",
        "prometheus.port, new old"
    })
    void twoProjectsAreReplicasIfTheyNameTheSameTraefikService(String label, String expected)
            throws IOException {
        share(
                b,
                Descriptions.of(
                        1,
                        "old",
                        Map.of(
                                label,
                                "80",
                                "com.docker.compose.project",
                                "one",
                                "com.docker.compose.service",
                                "app")),
                Readiness.STOPPING);
        share(
                c,
                Descriptions.of(
                        2,
                        "new",
                        Map.of(
                                label,
                                "80",
                                "com.docker.compose.project",
                                "two",
                                "com.docker.compose.service",
                                "app")),
                Readiness.READY);
        assertEquals(expected, listed());
    }
}
