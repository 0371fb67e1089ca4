// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.container.Share;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.control.Diagnosis;

/// From Docker's responses and events to readiness, descriptions and problems.
class SharedInventoryTest {
    private static final String APP = "a".repeat(64);
    private static final String SIDECAR = "b".repeat(64);
    private static final String KEY = DockerPlugin.key("e");
    private static final String SHARED = "'Labels':{'warren.share':'warren'}";

    private final FakeDocker docker = new FakeDocker();
    private final List<Runnable> requests = new ArrayList<>();
    private long seconds;
    private Availability published = Availability.READY;
    private final DockerInventory inventory =
            new DockerInventory(
                    docker,
                    requests::add,
                    Runnable::run,
                    () -> TimeUnit.SECONDS.toNanos(seconds),
                    () -> Map.of(KEY, published));

    private void define(String id, String state, String config) {
        String network =
                id.equals(APP)
                        ? "'NetworkSettings':{'Networks':{'warren':{'EndpointID':'e'}}}"
                        : "'HostConfig':{'NetworkMode':'container:" + APP + "'}";
        docker.answers.put(
                "/containers/" + id + "/json",
                "{'Id':'%s','Created':'2026-01-01T00:00:00.5Z','Name':'/app','State':{'Running':true%s},'Config':{%s},%s}"
                        .formatted(id, state, config, network)
                        .replace('\'', '"'));
    }

    private void start(String id, String state, String config) {
        define(id, state, config);
        inventory.apply(new DockerEvent("start", id, "", ""));
        requests.removeFirst().run();
    }

    private Availability availability() {
        return inventory.names(Set.of(KEY), shares()).get(KEY).availability();
    }

    private Readiness after(String action, String signal) {
        inventory.apply(new DockerEvent(action, APP, "", signal));
        assertEquals(
                List.of(), requests, "a request during Docker's shutdown would start it again");
        return availability().readiness();
    }

    private List<String> sharedIds() {
        return availability().shares().stream().map(it -> it.id().substring(0, 1)).toList();
    }

    private DockerShares shares() {
        return inventory.shares(Set.of(KEY));
    }

    @Test
    void followsHealthAndPauses() {
        start(APP, ",'Health':{'Status':'starting'}", "");
        assertEquals(Readiness.STARTING, availability().readiness());
        assertFalse(availability().passesHealthCheck());
        assertEquals(Readiness.READY, after("health_status: healthy", ""));
        assertTrue(availability().passesHealthCheck());
        assertEquals(Readiness.PAUSED, after("pause", ""));
        assertEquals(Readiness.UNHEALTHY, after("unpause", ""));
        assertEquals(Readiness.STOPPING, after("kill", "15"));
        assertFalse(availability().healthy(), "what older nodes see");
        start(APP, ",'Paused':true", "");
        assertEquals(Readiness.PAUSED, availability().readiness());
        assertEquals(Readiness.READY, after("unpause", ""));
        assertFalse(availability().passesHealthCheck(), "has no health check");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 15, 1",
        "SIGQUIT, 3, 15",
        "winch, 28, 15",
        "2, 2, 1",
        "SIGRTMIN+3, 37, 34",
        "RTMAX-1, 63, 64",
        "SIGINT, 9, 15"
    })
    void onlyTheStopSignalAndSigkillStopAContainer(String configured, String stop, String other) {
        start(APP, "", "'StopSignal':'" + configured + "'");
        assertEquals(Readiness.READY, after("kill", other));
        assertEquals(Readiness.STOPPING, after("kill", stop));
        assertEquals(Readiness.STOPPING, after("kill", other));
    }

    @ParameterizedTest
    @CsvSource({"null, 60", "5, 60", "300, 300", "-1, 2147483647"})
    void aContainerThatIgnoresItsSignalReturns(String timeout, int expected) {
        start(APP, "", "'StopTimeout':" + timeout);
        after("kill", "15");
        seconds = expected - 1;
        assertEquals(Readiness.STOPPING, availability().readiness());
        assertEquals(1_000_000_000, inventory.nanosUntilChange());
        seconds++;
        assertEquals(Readiness.READY, availability().readiness());
    }

    @Test
    void aNewAgentKeepsWhatOnlyItsPredecessorKnew() {
        published =
                new Availability(
                        true,
                        Readiness.STOPPING,
                        List.of(
                                new Share("b".repeat(12), 1, Readiness.READY),
                                new Share("c".repeat(12), 1, Readiness.READY)),
                        false);
        define(APP, "", SHARED);
        define(SIDECAR, "", SHARED);
        inventory.resync(new TreeSet<>(Set.of(APP, SIDECAR)));
        requests.removeFirst().run();
        assertEquals(Readiness.STOPPING, availability().readiness());
        assertEquals(List.of("a", "b"), sharedIds());
        requests.removeFirst().run();
        assertEquals(List.of("a", "b"), sharedIds());
        inventory.apply(new DockerEvent("die", SIDECAR, "", ""));
        assertEquals(List.of("a"), sharedIds());
    }

    @ParameterizedTest
    @CsvSource({"1, STOPPING", "2, READY"})
    void aSignalEndsWithItsRunEvenIfTheEventsAreMissed(int day, Readiness expected) {
        start(APP, startedOn(1), "");
        after("kill", "15");
        define(APP, startedOn(day), "");
        inventory.resync(Set.of(APP));
        requests.removeFirst().run();
        assertEquals(expected, availability().readiness());
    }

    private static String startedOn(int day) {
        return ",'StartedAt':'2026-01-0" + day + "T00:00:00.123456789Z'";
    }

    @Test
    void aSidecarLeavesWithTheOwnerOfItsNamespace() {
        start(APP, startedOn(1), "");
        start(SIDECAR, startedOn(2), SHARED);
        after("kill", "15");
        assertEquals(Readiness.STOPPING, availability().shares().getFirst().readiness());
        start(APP, startedOn(3), "");
        assertEquals(List.of(), sharedIds());
        assertTrue(ProblemCode.SHARE_IGNORED.isIn(shares().problems("a")));
    }

    @Test
    void aSidecarKeepsDrainingUnderANewAgent() {
        published =
                new Availability(
                        true,
                        Readiness.READY,
                        List.of(new Share("b".repeat(12), 1, Readiness.STOPPING)),
                        false);
        define(APP, "", "");
        define(SIDECAR, "", SHARED);
        inventory.resync(Set.of(APP, SIDECAR));
        requests.forEach(Runnable::run);
        assertEquals(Readiness.STOPPING, availability().shares().getFirst().readiness());
    }

    @Test
    void namesDoNotWaitForAFailedDescription() {
        docker.describeFails = true;
        start(APP, "", SHARED);
        assertEquals(Set.of(KEY), inventory.names(Set.of(KEY), shares()).keySet());
        assertEquals(List.of(), sharedIds());
        assertEquals(
                List.of("share-unconfirmed"),
                shares().problems("a").stream().map(Diagnosis::code).toList());
        assertTrue(inventory.hasFailed(), "schedules the retry");
        docker.describeFails = false;
        inventory.resync(Set.of(APP));
        requests.removeFirst().run();
        assertEquals(List.of("a"), sharedIds());
        assertFalse(inventory.hasFailed());
    }

    @Test
    void aFailedDescriptionKeepsThePreviousOne() {
        start(APP, "", SHARED);
        List<EncodedDescription> before = shares().descriptions();
        docker.describeFails = true;
        inventory.resync(Set.of(APP));
        requests.removeFirst().run();
        assertEquals(List.of("a"), sharedIds());
        assertEquals(before, shares().descriptions());
        assertTrue(inventory.hasFailed(), "schedules the retry");
    }

    @Test
    void aNewAgentKeepsTheSharesThatItCannotDescribe() {
        published =
                new Availability(
                        true,
                        Readiness.READY,
                        List.of(
                                new Share("a".repeat(12), 1, Readiness.READY),
                                new Share("b".repeat(12), 1, Readiness.READY)),
                        false);
        define(APP, "", SHARED);
        define(SIDECAR, "", SHARED);
        docker.describeFails = true;
        inventory.resync(Set.of(APP, SIDECAR));
        requests.forEach(Runnable::run);
        assertEquals(published.shares(), availability().shares());
        inventory.apply(new DockerEvent("die", SIDECAR, "", ""));
        assertEquals(List.of("a"), sharedIds());
    }

    @Test
    void aLongerPrefixDoesNotEnableTraefik() {
        start(
                APP,
                "",
                "'Labels':{'warren.share':'traefik.http','traefik.http.a':'b','traefik.enable':'False'}");
        assertEquals(
                Map.of("traefik.http.a", "b", "traefik.enable", "false"),
                shares().descriptions().getFirst().decode().labels());
    }

    @Test
    void describesOnlyWhatTheLabelSelects() {
        start(
                APP,
                ",'Health':{'Status':'healthy','Log':[{'Output':'secret'}]}",
                """
                'Image':'shop:1','Cmd':['secret'],'Env':['VIRTUAL_A=1','PASSWORD=secret','VIRTUAL_A=ü=2'],
                'ExposedPorts':{'53/udp':{},'80':{},'90-91/tcp':{},'x':{}},
                'Labels':{'traefik.a/b~':'\\n','Traefik.x':'secret','big':'%s','warren.share':'traefik, VIRTUAL_',
                'com.docker.compose.project':'shop','com.docker.compose.project.working_dir':'secret'}"""
                        .formatted("secret".repeat(100_000)));
        EncodedDescription encoded = shares().descriptions().getFirst();
        Description description = encoded.decode();
        assertEquals(1_767_225_600, description.created());
        assertEquals(
                Map.of("traefik.a/b~", "\n", "com.docker.compose.project", "shop"),
                description.labels());
        assertEquals(List.of("VIRTUAL_A=ü=2"), description.variables());
        assertEquals(
                "[app, shop:1, true, [53/udp, 80/tcp, 90/tcp, 91/tcp]]",
                List.of(
                                description.name(),
                                description.image(),
                                description.checked(),
                                description.ports())
                        .toString());
        assertFalse(new String(encoded.toBytes(), UTF_8).contains("secret"));
        assertEquals(List.of(), shares().problems("a"));
    }

    @ParameterizedTest
    @CsvSource({"x, 16300, 1", "x, 16384, 0", "x, 5000000, 0", "ü, 9000, 0"})
    void aDescriptionIsWholeOrOmitted(String character, int length, int shared) {
        start(APP, "", "'Labels':{'warren.share':'a','a':'" + character.repeat(length) + "'}");
        assertEquals(shared, sharedIds().size());
        assertEquals(shared == 0, ProblemCode.SHARE_TOO_LARGE.isIn(shares().problems("a")));
        shares().descriptions()
                .forEach(it -> assertEquals(length, it.decode().labels().get("a").length()));
    }

    @ParameterizedTest
    @CsvSource({
        "warren.shared, traefik, unknown-label, 0",
        "Warren_share, traefik, unknown-label, 0",
        "warren.share\\u001b[2J, x, unknown-label, 0",
        "warrenton, x, '', 0",
        "warren.share, true, share-empty, 1",
        "warren.share, traefik.*\\u001b, share-empty, 1",
        "warren.share, 'treafik,A', share-empty, 1",
        "warren.share, 'A,Traefik', share-empty, 1",
        "warren.share, 'traefik,a', share-empty, 1",
        "warren.share, 'traefik,prometheus,B,confirmed', '', 1",
        "warren.share, false, '', 0",
        "warren.share, ' , ', '', 0"
    })
    void namesAMistakeInALabel(String label, String value, String code, int shared) {
        start(
                APP,
                "",
                "'Env':['A=secret'],'Labels':{'traefik.enable':'true','%s':'%s'}"
                        .formatted(label, value));
        assertEquals(
                code,
                shares().problems("a").stream().map(Diagnosis::code).collect(Collectors.joining()));
        assertFalse(shares().problems("a").toString().contains("\u001b"));
        assertEquals(shared, sharedIds().size());
    }

    @Test
    void aContainerOnABridgeIsNotShared() {
        start(APP, "", SHARED);
        DockerShares shares = inventory.shares(Set.of());
        assertEquals(List.of(), shares.descriptions());
        assertTrue(ProblemCode.SHARE_IGNORED.isIn(shares.problems("a")));
    }

    /// `R.` stands for `traefik.http.routers.`.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            traefik                | R.a.rule Traefik.http.routers.a.middlewares     |                         | 0
            traefik                | R.a.rule TRAEFIK.docker.network                 |                         | 0
            R.a.rule               | R.a.rule R.A.middlewares                        |                         | 0
            traefik.http.services  | R.a.rule traefik.http.services.a.port           |                         | 0
            R.                     | R.a.rule traefik.http.services.a.port           |                         | 0
            R.a.                   | R.a.rule R.b.rule R.b.entryPoints               |                         | 1
            R.a.                   | R.a.rule R.b.rule R.b.middlewares               |                         | 0
            R.a.                   | R.a.rule R.b.rule R.b.service                   |                         | 0
            R.a.                   | R.a.rule R.b.rule R.b.tls.options               |                         | 0
            R.                     | R.a.rule traefik.http.middlewares.m.x           |                         | 0
            traefik.http           | R.a.rule traefik.docker.netwrok                 |                         | 0
            VIRTUAL_               | a                                               | EXTERNAL_HTTPS_PORT=444 | 0
            traefik.http           | R.a.rule traefik.docker.network                 |                         | 0
            traefik.http           | R.a.rule traefik.docker.lbswarm                 |                         | 1
            prometheus             | prometheus.path R.a.rule                        |                         | 1
            VIRTUAL_               | a                                               | NETWORK_ACCESS=internal | 0
            VIRTUAL_HOST           | a                                               | VIRTUAL_PATH=/secret    | 0
            VIRTUAL_               | a                                               | NETWORK_ACCESS=external | 1
            VIRTUAL_,NETWORK_      | a                                               | NETWORK_ACCESS=internal | 1
            a                      | a                                               | NETWORK_ACCESS=internal | 1
            """)
    void aContainerIsWithheldWithASettingThatRestrictsItsRoute(
            String share, String labels, String variable, int shared) {
        String json =
                "'Env':['VIRTUAL_HOST=a','%s'],'Labels':{'warren.share':'%s','%s':'secret'}"
                        .formatted(variable, share, labels.replace(" ", "':'secret','"));
        start(APP, "", json.replace("R.", "traefik.http.routers."));
        assertEquals(shared, sharedIds().size());
        assertEquals(shared == 0, ProblemCode.SHARE_INCOMPLETE.isIn(shares().problems("a")));
        assertFalse(shares().problems("a").toString().contains("secret"));
    }

    @ParameterizedTest
    @CsvSource({"True, '', app", "False, shop, web"})
    void theOneOffLabelIsAlwaysShared(String value, String project, String service) {
        start(
                APP,
                "",
                "'Labels':{'warren.share':'warren','com.docker.compose.project':'shop','com.docker.compose.service':'web','com.docker.compose.oneoff':'"
                        + value
                        + "'}");
        EncodedDescription description = shares().descriptions().getFirst();
        assertEquals(value, description.decode().labels().get("com.docker.compose.oneoff"));
        assertEquals(new ServiceId(project, service), description.service());
        assertFalse(
                new String(description.toBytes(), UTF_8).contains("False"),
                "older nodes compare all labels");
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "False, 1", "0, 1", "true, 0", "T, 0"})
    void aContainerThatOptsOutOfTraefikNeedsNoTraefikLabel(String enable, int shared) {
        start(
                APP,
                "",
                "'Labels':{'warren.share':'traefik.enable','traefik.http.routers.a.rule':'a','traefik.enable':'"
                        + enable
                        + "'}");
        assertEquals(shared, sharedIds().size());
    }

    @Test
    void theLabelsOfAnImageThatComposeHasBuiltMakeNoReplica() {
        start(
                APP,
                "",
                "'Labels':{'warren.share':'warren','com.docker.compose.project':'shop','com.docker.compose.service':'web'}");
        assertEquals(new ServiceId("", "app"), shares().descriptions().getFirst().service());
    }
}
