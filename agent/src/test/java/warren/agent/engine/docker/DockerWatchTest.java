// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.naming.discovery.OwnDescriptions;
import warren.agent.node.PluginTest;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.control.Diagnosis;
import warren.control.Placement;
import warren.control.Placement.Kind;
import warren.control.Placement.State;

/// The test plays the Docker loop, and decides when each background request completes.
@Timeout(180)
class DockerWatchTest extends PluginTest {
    private final FakeDocker docker = new FakeDocker();
    private final List<Runnable> requests = new ArrayList<>();
    private DockerWatch watch;
    private @Nullable Thread reader;
    private long nowNanos;
    private int reconciled;
    private @Nullable IOException reconcileFailure;

    @BeforeEach
    void createWatch() throws IOException {
        watch =
                new DockerWatch(
                        docker,
                        attachments(),
                        new OwnDescriptions(),
                        new KeptRules(state(), backup()),
                        requests::add,
                        () -> {},
                        this::reconcile);
    }

    private boolean reconcile() throws IOException {
        reconciled++;
        if (reconcileFailure != null) {
            throw reconcileFailure;
        }
        return true;
    }

    @AfterEach
    void endStream() throws InterruptedException {
        Thread running = reader;
        if (running != null) {
            docker.stream.put(Optional.empty());
            running.join();
            reader = null;
        }
    }

    private void pass(int seconds) throws IOException {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        watch.run(nowNanos);
    }

    private void connect(String daemon) throws Exception {
        docker.daemons = Set.of(daemon);
        pass(1);
        reader = Thread.startVirtualThread(requests.removeFirst());
        docker.idle.acquire();
        pass(0);
    }

    private void emit(String action, String container, String network) throws Exception {
        docker.stream.put(Optional.of(new DockerEvent(action, container, network, "")));
        docker.idle.acquire();
        pass(0);
    }

    @Test
    void aStoppedOrStoppingDockerIsLeftAlone() throws Exception {
        pass(600);
        assertEquals(List.of(), requests);
        connect("first");
        emit("health_status: unhealthy", "a", "");
        emit("disconnect", "a", "net");
        emit("destroy", "a", "");
        endStream();
        pass(0);
        pass(90);
        docker.daemons = Set.of();
        watch.networksChanged();
        pass(600);
        assertEquals(List.of(), requests);
        assertEquals(1, reconciled);
        connect("second");
        assertEquals(2, reconciled);
    }

    @Test
    void aDockerThatKeepsRefusingConnectionsIsReported() throws Exception {
        docker.daemons = Set.of("first");
        docker.refusesConnections = true;
        for (int attempt = 0; attempt < 3; attempt++) {
            assertNull(watch.connectionProblem());
            pass(1);
            requests.removeFirst().run();
            pass(0);
        }
        assertEquals("cannot connect", watch.connectionProblem().evidence().getFirst());

        docker.refusesConnections = false;
        connect("first");
        assertNull(watch.connectionProblem());
    }

    @Test
    void aDockerThatRefusesRequestsWhileItsStreamIsOpenIsReportedAsDown() throws Exception {
        reconcileFailure = new IOException("Docker has refused one network");
        connect("first");
        assertNull(watch.connectionProblem());

        reconcileFailure =
                new DockerUnreachableException(Diagnosis.of("cannot connect"), new EOFException());
        watch.networksChanged();
        pass(0);
        assertEquals("cannot connect", watch.connectionProblem().evidence().getFirst());

        reconcileFailure = null;
        pass(30);
        assertNull(watch.connectionProblem());
    }

    @Test
    void aBrokenStreamIsReopenedIfDockerKeepsRunning() throws Exception {
        connect("first");
        endStream();
        pass(0);
        pass(120);
        assertEquals(1, requests.size());
    }

    @Test
    void aDriverCallConnectsToAnUndetectedDocker() throws Exception {
        watch.dockerIsActive();
        pass(0);
        assertEquals(1, requests.size());
    }

    @Test
    void networksAreReconciledOnRemovalAndOnRequest() throws Exception {
        connect("first");
        emit("destroy", "", "net");
        assertEquals(2, reconciled);
        watch.networksChanged();
        pass(0);
        assertEquals(3, reconciled);
    }

    @Test
    void aFailedInspectionIsRetriedBeforeThePeriodicResync() throws Exception {
        docker.containers(
                """
     {"Id":"a","NetworkSettings":{"Networks":{"warren":{"EndpointID":"e"}}}}""");
        docker.answers.put("/containers/a/json", "");
        connect("first");
        requests.removeFirst().run();
        docker.answers.remove("/containers/a/json");
        pass(0);
        pass(30);
        requests.removeFirst().run();
        pass(0);
        pass(200);
        assertEquals(List.of(), requests);
        pass(100);
        assertEquals(1, requests.size());
    }

    @Test
    void theOnlyRestartAttemptWaitsForTheTunnel() throws Exception {
        rebootWithoutTunnel();
        createWatch();
        docker.containers(
                """
            {"Id":"a","State":"exited"}""");
        connect("first");
        assertEquals(List.of(), requests);
        repairTunnel();
        pass(1);
        assertEquals(1, requests.size());
    }

    /// Each container is found by the resync after a start, although it has no endpoint.
    @ParameterizedTest
    @CsvSource({
        "/var/run/warren/discovery/docker.sock, other, front, socket itself",
        "/run/warren/discovery/, other, , discovery is off",
        "/run/warren/discovery, other, front, listed on front",
        "/srv, warren.shar, , warren.shar"
    })
    void namesAMistakeInTheSetupOfDiscovery(String mount, String label, String served, String words)
            throws Exception {
        String fields = "'Id':'a','Mounts':[{'Source':'" + mount + "'}],";
        String labels = "'Labels':{'" + label + "':''}";
        inspect(
                "{" + fields + labels + ",'State':'running'}",
                "{" + fields + "'Config':{" + labels + "},'State':{'Running':true}}");
        NetworkTable table =
                NetworkTable.EMPTY.merge(List.of(new Definition("front", 1, 1, false)));
        var setting = new DiscoverySetting("a", Stream.ofNullable(served).toList(), table);
        String report = watch.discoveryProblems(setting).toString();
        assertTrue(report.contains(words), report);
    }

    @Test
    void wakesWhenAContainerNoLongerCountsAsStopping() throws Exception {
        String json = "{'Id':'a','NetworkSettings':{'Networks':{'warren':{'EndpointID':'e'}}}}";
        inspect(json, json);
        docker.stream.put(Optional.of(new DockerEvent("kill", "a", "", "15")));
        docker.idle.acquire();
        pass(0);
        pass(55);
        assertEquals(TimeUnit.SECONDS.toNanos(5), watch.run(nowNanos) - nowNanos);
    }

    @Test
    void knowsTheNetworkModeOfContainersThatStartedBeforeTheAgent() throws Exception {
        Map<String, String> modes =
                Map.of(
                        "web",
                        "bridge",
                        "log",
                        "container:web",
                        "nested",
                        "container:log",
                        "proxy",
                        "host",
                        "helper",
                        "container:proxy",
                        "orphan",
                        "container:gone");
        docker.containers(
                modes.keySet().stream()
                        .map(id -> "{\"Id\":\"%s\",\"State\":\"running\"}".formatted(id))
                        .toArray(String[]::new));
        modes.forEach(
                (id, mode) ->
                        docker.answers.put(
                                "/containers/" + id + "/json",
                                "{'Name':'/%s-1','State':{'Running':true},'HostConfig':{'NetworkMode':'%s'}}"
                                        .formatted(id, mode)
                                        .replace('\'', '"')));
        connect("first");
        requests.forEach(Runnable::run);
        pass(0);
        assertEquals(
                new Placement(Kind.OTHER, null, State.RUNNING, "web-1", null).withExternal(false),
                placement("web-1"));
        assertEquals(
                new Placement(Kind.SIDECAR, "web-1", State.RUNNING, "log-1", null)
                        .withExternal(false),
                placement("log-1"));
        assertEquals(
                new Placement(Kind.SIDECAR, "web-1", State.RUNNING, "nested-1", null)
                        .withExternal(false),
                placement("nested-1"));
        assertEquals(
                new Placement(Kind.HOST, null, State.RUNNING, "proxy-1", null),
                placement("proxy-1"));
        assertEquals(
                new Placement(Kind.HOST, null, State.RUNNING, "helper-1", null),
                placement("helper-1"));
        assertEquals(
                new Placement(Kind.OTHER, null, State.ORPHANED, "orphan-1", null),
                placement("orphan-1"));
        emit("die", "web", "");
        assertEquals(Placement.NONE, placement("web-1"));
        assertEquals(
                new Placement(Kind.OTHER, null, State.ORPHANED, "log-1", null), placement("log-1"));
    }

    @Test
    void tellsARestartingContainerFromAStoppedOneWhileDockerRuns() throws Exception {
        inspect(
                "{'Id':'a','State':'running'}",
                "{'Name':'/db','State':{'Running':true,'Restarting':true}}");
        String listed = "{'Names':['/web/link','/db'],'State':'restarting'}".replace('\'', '"');
        docker.containers(listed);
        assertEquals(State.RESTARTING, placement("db").state());

        docker.containers(listed.replace("restarting", "exited"));
        pass(300);
        pass(0);
        assertEquals(new Placement(Kind.UNKNOWN, null, State.STOPPED, "db", null), placement("db"));
        assertEquals(Placement.NONE, placement("link"));

        endStream();
        pass(0);
        assertEquals(Placement.NONE, placement("db"));
    }

    private void inspect(String listed, String inspected) throws Exception {
        docker.containers(listed.replace('\'', '"'));
        docker.answers.put("/containers/a/json", inspected.replace('\'', '"'));
        connect("first");
        requests.removeFirst().run();
        pass(0);
    }

    private Placement placement(String name) {
        return watch.placements().find(name);
    }
}
