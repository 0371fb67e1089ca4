// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.TextAssertions.assertContains;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.engine.docker.MemoryDocker;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.InterceptedFiles;
import warren.cluster.node.FastCurves;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.LeaveRequest;
import warren.control.Routes;
import warren.control.WhyRequest;

/// How the Docker container `db` gets its access rule and keeps it, with a Docker in memory.
@ExtendWith(FastCurves.class)
class DockerAccessTest {
    private static final Map<String, String> NOTHING = Map.of();
    private static final Set<String> WEB = Set.of("web");

    @AutoClose private RuleTestNode node;
    private MemoryDocker docker;
    private boolean diskFull;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        var files =
                new InterceptedFiles(
                        operation -> {
                            if (diskFull && operation.matches("open a/.*[.]new")) {
                                throw new IOException("No space left on device");
                            }
                        });
        node = new RuleTestNode(files.wrap(directory));
        docker = node.docker;
        inspect();
    }

    private static Map<String, String> allow(String rule) {
        return Map.of("warren.allow", rule);
    }

    private void inspect() throws IOException {
        node.pass(Duration.ofMillis(10));
    }

    private void startUninspected(Map<String, String> labels, Map<String, String> options)
            throws IOException {
        docker.create("db", labels, options);
        docker.start("db");
    }

    private void run(Map<String, String> labels, Map<String, String> options) throws IOException {
        startUninspected(labels, options);
        inspect();
    }

    private void reconnect(Map<String, String> options) throws IOException {
        docker.disconnect("db");
        docker.connect("db", options);
        inspect();
    }

    private List<String> codes() {
        return docker.problems().stream().map(Diagnosis::code).toList();
    }

    @Test
    void aPlainContainerIsClosedUntilItIsInspected() throws IOException {
        startUninspected(NOTHING, NOTHING);
        assertEquals(Set.of(), node.admitted());
        assertEquals(1, node.agent.components().dataPlane.names.withRules().size());
        assertTrue(node.read(NodeFiles.RULES).contains("\"none\""), "closed after a rollback");
        node.restart();
        assertEquals(Set.of(), node.admitted());

        inspect();
        assertEquals(RuleTestNode.ALL, node.admitted());
        assertEquals(List.of(), node.agent.components().dataPlane.names.withRules());
        node.restart();
        assertEquals(RuleTestNode.ALL, node.admitted());
    }

    private void setNetworkRule(String name, String rule) throws IOException {
        node.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest(name, rule, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "stopped", "agent stopped", "both stopped"})
    void aRenamedContainerKeepsTheRuleOfItsFormerName(String state) throws IOException {
        setNetworkRule("db", "web");
        run(NOTHING, NOTHING);
        if (state.equals("stopped") || state.equals("both stopped")) {
            docker.stop("db");
        }
        docker.rename("db", "db-old");
        if (state.equals("agent stopped") || state.equals("both stopped")) {
            node.restart();
        }
        inspect();
        docker.start("db");
        Set<String> seen = new TreeSet<>(node.admitted());
        node.agent.host().filter().onLoad(() -> seen.addAll(node.admitted()));
        inspect();
        docker.stop("db");
        node.restart();
        docker.start("db");
        inspect();

        assertEquals(List.of(WEB, WEB), List.of(seen, node.admitted()));
        setNetworkRule("db-old", "*");
        assertEquals(RuleTestNode.ALL, node.admitted());
    }

    @Test
    void aRenamedContainerFollowsTheRuleUntilThatIsRemoved() throws IOException {
        setNetworkRule("db", "web");
        run(NOTHING, NOTHING);
        docker.rename("db", "db-old");
        inspect();
        setNetworkRule("db", "backup");
        assertEquals(Set.of("backup"), node.admitted());
        assertEquals(1, node.agent.daemon().call(Routes.ACCESS).getFirst().matches());
        String why =
                node.agent.daemon().call(Routes.WHY, new WhyRequest("web", "db-old:80")).jsonText();
        assertContains("had that name before", why);
        assertContains("warren access set db-old 'backup,web:80'", why);
        assertFalse(why.contains("recreate"), "db-old has no rule, so it would start open: " + why);

        node.agent.daemon().call(Routes.REMOVE_ACCESS, new AccessRequest("db", null, null));
        setNetworkRule("db", "web");
        assertEquals(RuleTestNode.ALL, node.admitted());
        assertEquals("", node.read(NodeFiles.PROTECTED_NAMES));
    }

    @Test
    void frequentStartsDisplaceOnlyContainersWithTheSameName() throws IOException {
        setNetworkRule("db", "web");
        setNetworkRule("job", "none");
        run(NOTHING, NOTHING);
        docker.stop("db");
        for (int i = 0; i < 260; i++) {
            docker.run("job" + i, NOTHING, List.of("job"), null);
            inspect();
            docker.remove("job" + i);
        }
        docker.rename("db", "db-old");
        docker.start("db");
        inspect();

        assertEquals(WEB, node.admitted());
        assertEquals(
                1 + 256, JsonMapper.shared().readTree(node.read(NodeFiles.PROTECTED_NAMES)).size());
    }

    @Test
    void aRenamedContainerThatRunsIsRememberedLongest() throws IOException {
        setNetworkRule("db", "web");
        run(NOTHING, NOTHING);
        docker.rename("db", "db-old");
        for (int i = 0; i < 260; i++) {
            docker.run("new" + i, NOTHING, List.of("db"), null);
            inspect();
            docker.remove("new" + i);
        }
        docker.stop("db");
        inspect();
        docker.start("db");
        inspect();
        assertEquals(WEB, node.admitted());

        node.restart();
        assertEquals(WEB, node.admitted(), "before the new agent has inspected the container");
    }

    @Test
    void aRemainingAliasDoesNotLiftTheRuleOfALostName() throws IOException {
        setNetworkRule("db", "web");
        setNetworkRule("postgres", "*");
        docker.run("db", NOTHING, List.of("postgres"), null);
        inspect();
        docker.rename("db", "db-old");
        inspect();
        assertEquals(WEB, node.admitted());

        setNetworkRule("db-old", "backup");
        assertEquals(Set.of("backup"), node.admitted());

        node.restart();
        Set<String> seen = new TreeSet<>();
        node.agent.host().filter().onLoad(() -> seen.addAll(node.admitted()));
        node.agent.daemon().call(Routes.REMOVE_ACCESS, new AccessRequest("db-old", null, null));
        assertEquals(WEB, node.admitted());
        assertFalse(seen.contains("guest"), seen::toString);
    }

    @Test
    void whyAdvisesRecreatingOnlyIfThePresentNameHasARule() throws IOException {
        setNetworkRule("db", "web");
        setNetworkRule("postgres", "web,backup");
        docker.run("db", NOTHING, List.of("postgres"), null);
        inspect();
        docker.rename("db", "postgres");
        inspect();

        String why =
                node.agent
                        .daemon()
                        .call(Routes.WHY, new WhyRequest("backup", "postgres:80"))
                        .jsonText();
        assertContains("recreate postgres", why);
        assertFalse(why.contains("warren access set postgres"), why);
    }

    @Test
    void leavingForgetsNoProtectedName() throws IOException {
        setNetworkRule("db", "web");
        run(NOTHING, NOTHING);
        docker.stop("db");
        inspect();
        String remembered = node.read(NodeFiles.PROTECTED_NAMES);
        node.agent.leave(new LeaveRequest(true));

        assertContains("\"db\"", remembered);
        assertEquals(remembered, node.read(NodeFiles.PROTECTED_NAMES));
    }

    @Test
    void aRenamedContainerStaysOpenIfItsFormerNameHasNoRule() throws IOException {
        setNetworkRule("cache", "web");
        run(NOTHING, NOTHING);
        docker.rename("db", "db-old");
        inspect();

        assertEquals(RuleTestNode.ALL, node.admitted());
    }

    @Test
    void theRuleIsInForceBeforeTheNameResolves() throws IOException {
        startUninspected(allow("web"), NOTHING);
        List<String> early = new ArrayList<>();
        node.agent
                .host()
                .filter()
                .onLoad(() -> early.add(node.agent.resolve("db.warren.internal")));

        docker.pass(Duration.ZERO);

        assertEquals(WEB, node.admitted());
        String answer = node.agent.resolve("db.warren.internal");
        assertTrue(answer.contains("10.100."), answer);
        assertFalse(early.isEmpty() || early.contains(answer), early::toString);
    }

    @Test
    void aFailedInspectionIsReportedAndRepeated() throws IOException {
        docker.failInspections(true);
        run(NOTHING, NOTHING);
        assertEquals(List.of(), codes());
        node.pass(Duration.ofSeconds(3));
        assertEquals(List.of("rule-unknown"), codes());
        assertTrue(docker.problems().toString().contains("timed out"));
        assertEquals(Set.of(), node.admitted());

        docker.failInspections(false);
        node.pass(Duration.ofSeconds(2));
        assertEquals(RuleTestNode.ALL, node.admitted());
        assertEquals(List.of(), codes());
    }

    @Test
    void theOptionBeatsTheLabelAlsoAfterAReconnection() throws IOException {
        startUninspected(allow("*"), allow("web"));
        assertEquals(WEB, node.admitted());
        inspect();
        reconnect(NOTHING);
        assertEquals(WEB, node.admitted());
    }

    @Test
    void aRuleLastsUntilItIsLiftedOrTheContainerIsRemoved() throws IOException {
        run(NOTHING, allow("web"));
        docker.stop("db");
        docker.connect("db", NOTHING);
        RuntimeBackup.delete(node.agent.runDirectory()); // as by a reboot
        node.restart();
        docker.start("db");
        inspect();
        assertEquals(WEB, node.admitted());

        reconnect(allow("*"));
        reconnect(NOTHING);
        assertEquals(RuleTestNode.ALL, node.admitted());

        docker.remove("db");
        inspect();
        assertEquals("", node.read(NodeFiles.DOCKER_RULES));
    }

    @Test
    void aContainerThatHasNeverRunKeepsItsRule() throws IOException {
        docker.create("db", NOTHING, allow("web"));
        node.restart(); // so that only the list reveals the container
        inspect();
        docker.connect("db", NOTHING);
        docker.start("db");
        inspect();
        assertEquals(WEB, node.admitted());
    }

    static Stream<Map<String, String>> wrongLabels() {
        Stream<Map<String, String>> keys =
                Stream.of(
                                "warren.alow",
                                "warren_allow",
                                "Warren.Allow",
                                "warrn.allow",
                                "warern.allow",
                                "com.warren.allow",
                                "warren.deny",
                                "warren.share.allow")
                        .map(key -> Map.of(key, "web", "warren.allow", "*"));
        Stream<Map<String, String>> values =
                Stream.of("", "web:http", " ".repeat(16_382) + "web:5432")
                        .map(DockerAccessTest::allow);
        return Stream.concat(keys, values);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("wrongLabels")
    void aWrongLabelClosesTheContainerUnlessTheOptionIsSet(Map<String, String> labels)
            throws IOException {
        run(labels, NOTHING);
        assertEquals(Set.of(), node.admitted());
        assertEquals(List.of("rule-invalid"), codes());
        node.restart();
        inspect();
        assertEquals(List.of("rule-invalid"), codes());

        reconnect(allow("web"));
        assertEquals(WEB, node.admitted());
        assertEquals(List.of("unknown-label"), codes());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "warren.share",
                "warren.shared",
                "warren.shar",
                "Warren_share",
                "warren.sahre",
                "warren.sharing",
                "warren.node",
                "warren.managed",
                "allow",
                "warrenty"
            })
    void otherLabelsCloseNothing(String key) throws IOException {
        run(Map.of(key, "off"), NOTHING);
        assertEquals(RuleTestNode.ALL, node.admitted());
        assertEquals(List.of(), codes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow", "warren.alow", "mtu", "com.docker.network.warren.allow"})
    void anUnknownOptionStopsTheContainer(String key) {
        IOException e = assertThrows(IOException.class, () -> run(NOTHING, Map.of(key, "web")));
        assertTrue(e.getMessage().contains("unknown option \"" + key), e::getMessage);
        assertEquals(List.of(), node.serverLinks());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLabelOnASidecarClosesAnOpenMainContainer(boolean explicit) throws IOException {
        run(NOTHING, explicit ? allow("*") : NOTHING);
        docker.runSidecar("exporter", "db", allow("web"));
        inspect();
        assertEquals(Set.of(), node.admitted());
        assertEquals(List.of("rule-ignored"), codes());

        docker.remove("exporter");
        inspect();
        assertEquals(Set.of(), node.admitted());
        assertEquals(List.of("rule-ignored"), codes());
    }

    @Test
    void aFullDiskDelaysNoRuleAndOpensNothing() throws IOException {
        startUninspected(allow("web"), NOTHING);
        diskFull = true;
        assertThrows(IOException.class, this::inspect); // the names cannot be saved
        assertEquals(WEB, node.admitted());
        assertTrue(node.read(NodeFiles.RULES).contains("\"none\""));

        diskFull = false;
        node.pass(Duration.ofSeconds(10));
        node.restart();
        assertEquals(WEB, node.admitted());
    }

    /// The earlier version has attached the container without a rule.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeEnforcesALabelAndInterruptsNoOtherContainer(boolean labelled) throws IOException {
        startUninspected(labelled ? allow("web") : NOTHING, NOTHING);
        node.agent.daemon().close();
        Files.writeString(
                node.agent.file(NodeFiles.CONTAINERS),
                node.read(NodeFiles.CONTAINERS).replace(",\"rulePending\":true", ""));
        Files.delete(node.agent.file(NodeFiles.RULES));
        RuntimeBackup.delete(node.agent.runDirectory());

        node.restart();
        assertEquals(RuleTestNode.ALL, node.admitted());
        docker.failInspections(true);
        inspect();
        node.pass(Duration.ofSeconds(3));
        assertEquals(List.of("rule-unknown"), codes());
        assertEquals(RuleTestNode.ALL, node.admitted());
        docker.failInspections(false);
        node.pass(Duration.ofSeconds(3));
        assertEquals(labelled ? WEB : RuleTestNode.ALL, node.admitted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void containersGetTheirRulesBackIfTheFileAndItsCopyAreLost(boolean damaged) throws IOException {
        run(NOTHING, allow("web"));
        MemoryContainer.start(node.agent, "cache", null, "backup");
        node.agent.daemon().close();
        RuntimeBackup.delete(node.agent.runDirectory());
        (damaged ? LostStateTest.Damage.TRUNCATED : LostStateTest.Damage.MISSING)
                .apply(node.agent.file(NodeFiles.RULES));

        node.restart();

        assertEquals(Set.of("web", "backup"), node.admitted());
        assertTrue(node.read(NodeFiles.RULES).contains("\"cache\":\"backup\""));
        // Only a damaged file may have had rules for the other containers.
        assertEquals(
                damaged ? 3 : 0,
                node.attachments().all().stream().filter(Container::rulePending).count());
        assertEquals(
                damaged,
                node.agent
                        .diagnoses()
                        .toString()
                        .contains("container guest accepts no connections"));
    }
}
