// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.TestNodes;
import warren.agent.diagnostics.status.HealthReport;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.PeerEvidence;
import warren.agent.diagnostics.status.RouteLookup;
import warren.agent.diagnostics.status.SilentPeer;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.EndFacts;
import warren.agent.diagnostics.why.observe.Inspection;
import warren.agent.diagnostics.why.observe.ListenersTest;
import warren.agent.diagnostics.why.observe.Observation;
import warren.agent.diagnostics.why.observe.PortChecks;
import warren.agent.diagnostics.why.observe.Reply;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.container.Ports;
import warren.agent.machine.container.Readiness;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.control.Attempt;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.PathInfo;
import warren.control.PathSide;
import warren.control.PeerCount;
import warren.control.WhyResult;
import warren.net.IpAddress;

/// Why a container on a connected node does not answer. `HealthReportTest` covers silent nodes.
class VerdictTest {
    private static final String TARGET = "10.100.0.3";

    private static PathSide side(
            String name, long clock, ProblemCode problem, String link, String container) {
        EndFacts checks =
                new EndFacts(
                        Stream.ofNullable(problem).map(code -> code.of("cause", "remedy")).toList(),
                        null,
                        List.of(new RouteLookup(TARGET, link, "wg0")),
                        Stream.ofNullable(container)
                                .map(
                                        state ->
                                                new EndFacts.ContainerState(
                                                        "web",
                                                        TARGET,
                                                        "/run/netns/web",
                                                        !state.equals("down"),
                                                        state.matches("up|paused"),
                                                        null,
                                                        state.equals("paused")
                                                                ? Readiness.PAUSED
                                                                : Readiness.READY))
                                .toList(),
                        List.of());
        List<CheckResult> results = checks.checks(name);
        return new PathSide(
                name,
                clock,
                1L,
                CheckResult.steps(name, results),
                CheckResult.findingsOf(results),
                checks.anyResponds());
    }

    private static Explanation explain(
            PathSide own, PathSide remote, String kind, boolean large, boolean answers) {
        NodeRecord record = TestNodes.node("b", 2).own();
        Member b = TestMaps.alive(record);
        PeerEvidence peer =
                new PeerEvidence(
                        new SilentPeer(b, Instant.EPOCH),
                        Instant.EPOCH,
                        "b",
                        51820,
                        Set.of(PeerEvidence.Fact.AGENT_REPLY),
                        null,
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        remote);
        var health =
                new HealthReport(new PeerCount(1, 1, 0), List.of(), List.of(), Map.of(), List.of());
        Inspection path =
                Inspection.remote(
                        connection(null),
                        own,
                        health,
                        peer,
                        kind.equals("relayed")
                                ? health.reasonsForRelay(peer, own.node())
                                : List.of());
        var route = new PathInfo(PathInfo.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), null, null);
        var reply =
                new Reply(answers ? Reply.Kind.ANSWERED : Reply.Kind.TIMED_OUT, "", Duration.ZERO);
        return new Verdict(
                        new Observation(
                                connection(null),
                                reply,
                                PortChecks.State.unchecked(false),
                                path,
                                false,
                                large ? null : ConnectionProblems.blackHole("b", 1420, true),
                                route,
                                null,
                                null))
                .report("a")
                .finish("a", "web");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # a's route | b's problem | container | path | large packets pass | code | verdict
    eth0 | | up | direct | true | route-conflict | this host sends packets for 10.100.0.3 to eth0
    | | up | direct | true | route-conflict | this host has no route
    wg0 | FIREWALL_DROPS_FORWARDING | up | direct | true | firewall-drops-forwarding | on b, cause
    wg0 | RULESET_FAILED | down | direct | true | ruleset-failed | on b, cause
    wg0 | FIREWALL_DROPS_TUNNEL | silent | direct | true | container-firewall | on b, container web
    wg0 | | down | direct | true | container-down | on b, container web
    wg0 | | | vxlan | true | container-missing | b has no container
    wg0 | | up | vxlan | true | vxlan-blocked | container traffic uses VXLAN
    wg0 | DUPLICATE_NAME | up | direct | true | container-unreachable | a gets no reply from web
    wg0 | | up | direct | false | mtu-black-hole | small packets pass
    """)
    void namesOneCause(
            String link,
            ProblemCode problem,
            String container,
            String kind,
            boolean large,
            String code,
            String verdict) {
        Explanation found =
                explain(
                        side("a", 0, null, link, null),
                        side("b", 0, problem, "wg0", container),
                        kind,
                        large,
                        false);
        assertFalse(found.good());
        assertEquals(List.of(code), found.findings().stream().map(Finding::code).toList());
        assertTrue(found.verdict().startsWith("a does not reach web: " + verdict), found.verdict());
    }

    @ParameterizedTest
    @CsvSource({"direct, false", "relayed, true"})
    void dropsAtThePeersTunnelPortMatterOnlyOnARelayedPath(String kind, boolean blamed) {
        Explanation found =
                explain(
                        side("a", 0, null, "wg0", null),
                        side("b", 0, ProblemCode.FIREWALL_DROPS_TUNNEL, "wg0", "up"),
                        kind,
                        true,
                        true);
        assertTrue(found.good());
        assertEquals(List.of(), found.steps().stream().filter(CheckLine::isBad).toList());
        assertEquals(
                blamed,
                found.findings().stream()
                        .anyMatch(it -> it.code().equals("firewall-forces-relay")));
        assertEquals(
                blamed,
                found.findings().stream()
                        .anyMatch(
                                it -> it.line().matches("on b, .*traffic with a needs a relay.*")));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIREWALL_DROPS_DNS", "FIREWALL_DROPS_TUNNEL", "VXLAN_BLOCKED"})
    void aDroppingFirewallIsNotReportedHealthy(ProblemCode drops) {
        assertFalse(
                side("a", 0, drops, "wg0", null).steps().toString().contains(HostChecks.NO_DROPS));
    }

    @ParameterizedTest
    @CsvSource({"10, 10 min", "300, 5 h", "575999, 399 days"})
    void clockSkewIsMentionedButIsNoFailure(long minutes, String text) {
        Explanation found =
                explain(
                        side("a", 0, null, "wg0", null),
                        side("b", minutes * 60_000, null, "wg0", "up"),
                        "direct",
                        true,
                        true);
        assertTrue(found.good());
        assertTrue(
                found.findings()
                        .getFirst()
                        .cause()
                        .startsWith("the clock of b is " + text + " ahead"),
                found.verdict());
    }

    @Test
    void aPauseDoesNotHideABrokenPath() {
        Explanation found =
                explain(
                        side("a", 0, null, "wg0", null),
                        side("b", 0, null, "wg0", "paused"),
                        "vxlan",
                        true,
                        false);
        assertEquals(
                List.of("vxlan-blocked", "container-paused"),
                found.findings().stream().map(Finding::code).toList());
    }

    static Connection connection(Diagnosis isolation) {
        IpAddress address = IpAddress.parse(TARGET);
        return new Connection(
                new Target("a", "a", null, null, true),
                new Target("web", "b", null, address, false),
                address,
                null,
                Ports.parse(":80/tcp"),
                "warren",
                isolation);
    }

    /// Tries every combination of the facts that the model supplies.
    @ParameterizedTest
    @EnumSource
    void theModelNeverOverrulesTheAttempt(Reply.Kind kind) {
        Diagnosis problem = ProblemCode.ROUTE_CONFLICT.of("cause", "remedy");
        for (int facts = 0; facts < 1 << 11; facts++) {
            BitSet has = BitSet.valueOf(new long[] {facts});
            var port =
                    new PortChecks.State(
                            has.get(0) ? CheckResult.failed("rule", problem) : null,
                            false,
                            null,
                            has.get(1) ? "0.0.0.0" : null,
                            has.get(2) ? problem : null,
                            has.get(10) ? problem : null,
                            has.get(9) ? problem : null);
            var path =
                    new Inspection(
                            has.get(3) ? problem : null,
                            has.get(4),
                            has.get(5) ? problem : null,
                            has.get(6) ? List.of(problem) : List.of(),
                            List.of(),
                            List.of(),
                            List.of());
            var verdict =
                    new Verdict(
                            new Observation(
                                    connection(has.get(7) ? problem : null),
                                    new Reply(kind, "", Duration.ZERO),
                                    port,
                                    path,
                                    has.get(8),
                                    null,
                                    null,
                                    null,
                                    null));

            WhyResult why = verdict.report("a").finish("a", "web:80");

            boolean good = why.good();
            assertEquals(good, why.causeList().isEmpty(), verdict::toString);
            if (kind == Reply.Kind.NOT_TRIED) {
                assertTrue(why.headline().matches("prediction: .*|cannot test .*"), why::headline);
            } else {
                assertEquals(kind == Reply.Kind.ANSWERED, good, verdict::toString);
            }
        }
    }

    /// A destination may only ignore pings, whereas a source whose own ping has failed too is cut
    /// off.
    @ParameterizedTest
    @CsvSource({"b, UNKNOWN", ", NO_PATH"})
    void aPredictionDependsOnWhichEndIgnoresPings(String reportedBy, Attempt.Outcome outcome) {
        Diagnosis silent = ProblemCode.CONTAINER_FIREWALL.of("cause", "remedy").on(reportedBy);
        var seen =
                Observation.untried(
                        connection(null),
                        "UDP",
                        PortChecks.State.unchecked(false),
                        new Inspection(
                                null,
                                true,
                                null,
                                List.of(silent),
                                List.of(),
                                List.of(),
                                List.of()));
        assertEquals(outcome, new Verdict(seen).decide().outcome());
    }

    @Test
    void aFullQueueOfConnectionsExplainsATimeout() {
        Diagnosis full = ListenersTest.of(TARGET, "!0.0.0.0", 5432).overloaded();
        var port = new PortChecks.State(null, true, null, "0.0.0.0", null, full, null);
        var reply = new Reply(Reply.Kind.TIMED_OUT, "", Duration.ZERO);
        var verdict =
                new Verdict(
                        new Observation(
                                connection(null),
                                reply,
                                port,
                                Inspection.WORKING,
                                true,
                                null,
                                null,
                                null,
                                null));
        assertEquals(full.on("b"), verdict.decide().cause());
    }
}
