// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import warren.control.Explanation;
import warren.control.Finding;

final class JudgesTest {
    private static final Flow FLOW = Worlds.flow(Worlds.lan(""), "a", "b");

    /// Only `alder` has findings.
    private record Canned(List<Finding> status, List<Finding> why) implements Reports {
        @Override
        public List<Finding> status(String node) {
            return node.equals("alder") ? status : List.of();
        }

        @Override
        public Explanation doctor(String node) {
            List<Finding> findings = node.equals("alder") ? why : List.of();
            return new Explanation(findings.isEmpty(), "verdict", List.of(), findings);
        }

        @Override
        public Explanation why(Flow flow) {
            return doctor(flow.from().node());
        }
    }

    private static List<Finding> finding(String code, String cause) {
        return List.of(new Finding(code, cause, "remedy", null, null));
    }

    /// The verdicts if [#FLOW] fails after these steps.
    private static String reports(String then, List<Finding> status, List<Finding> why) {
        var failed = new Timeline.Attempt(FLOW, 0, Timeline.Result.TRANSFER_FAILED);
        return ReportJudge.judge(Worlds.lan(then), new Canned(status, why), List.of(failed))
                .stream()
                .map(Violation::signature)
                .distinct()
                .collect(Collectors.joining(" "));
    }

    /// @param results one attempt every 10 s, `+` if it passed; the last one must complete the
    /// check
    private static String traffic(boolean required, String results) {
        return traffic(new Timeline(required, 30, 20, false), results);
    }

    private static String traffic(Timeline timeline, String results) {
        for (int i = 0; i < results.length(); i++) {
            assertFalse(timeline.isComplete(), results);
            timeline.add(
                    new Timeline.Attempt(
                            FLOW,
                            10 * i,
                            results.charAt(i) == '+'
                                    ? Timeline.Result.PASSED
                                    : Timeline.Result.TRANSFER_FAILED));
        }
        assertTrue(timeline.isComplete(), results);
        return timeline.verdict().map(it -> Labels.of(it.rule())).orElse("");
    }

    @Test
    void theLimitOfADelayedFaultCountsFromTheFirstFailure() {
        assertEquals("", traffic(new Timeline(true, 30, 20, true), "++---+++"));
        assertEquals("unstable", traffic(new Timeline(true, 30, 20, true), "++----+++"));
        assertEquals("unstable", traffic(true, "++---+++"));
    }

    @Test
    void trafficMustStartInTimeAndLast() {
        assertEquals("", traffic(true, "+--+++"));
        assertEquals("", traffic(false, "---"));
        assertEquals("late", traffic(true, "----+++"));
        assertEquals("no-traffic", traffic(true, "-------"));
        assertEquals("unstable", traffic(true, "--++-+++"));
    }

    @Test
    void oneTrialIsNotFlapping() {
        PeerHistory history = new PeerHistory();
        List.of("direct", "websocket", "websocket", "direct", "websocket")
                .forEach(it -> history.addPath("a", "b", it));
        assertEquals(List.of(), history.verdict());
        history.addPath("a", "b", "direct");
        assertEquals(1, history.verdict().size());
    }

    @Test
    void failedTrafficMustBeReportedAndExplained() {
        List<Finding> silent = finding("peer-unreachable", "birch has not answered");
        assertEquals("", reports("inject birch power-off", silent, silent));
        assertEquals("unreported", reports("inject birch power-off", List.of(), silent));
        assertEquals("unexplained", reports("inject birch power-off", silent, List.of()));
        assertEquals(
                "unreported/tunnel-filtered",
                reports("inject birch drop-wireguard", silent, silent));
    }

    @Test
    void whatWorksMustNotBeBlamed() {
        List<Finding> silent = finding("peer-unreachable", "birch has not answered");
        for (String code : List.of("peer-unreachable", "tunnel-port-in-use", "route-conflict")) {
            assertEquals(
                    "false-blame/" + code,
                    reports(
                            "inject birch take-tunnel-port",
                            finding(code, "cedar is silent"),
                            silent));
        }
    }

    @Test
    void onlyTheNodeWhoseProcessWasFrozenMayReportItsReplacement() {
        List<Finding> replaced = finding("process-frozen", "the relay process was stopped");
        String steps = "inject %1$s freeze-relay; repair %1$s freeze-relay; check";
        assertEquals("", reports(steps.formatted("alder"), replaced, List.of()));
        assertEquals(
                "unhealthy/process-frozen", reports(steps.formatted("birch"), replaced, List.of()));
    }

    @Test
    void aRuleIsIncompleteOnlyWhileItsClientsAgentIsOutOfReach() {
        Reports reports = new Canned(finding("rule-incomplete", "refuses b"), List.of());
        String steps = "attach alder db allow=b; inject %s kill-agent";
        assertEquals(
                List.of(),
                ReportJudge.judge(Worlds.lan(steps.formatted("birch")), reports, List.of()));
        assertEquals(
                1,
                ReportJudge.judge(Worlds.lan(steps.formatted("cedar")), reports, List.of()).size());
    }

    @Test
    void aPathThatIsTooSmallForIpv6MayBeReportedWhileIpv4Passes() {
        Reports reports = new Canned(List.of(), finding("mtu-black-hole", "packets are lost"));
        var passed = List.of(new Timeline.Attempt(FLOW, 0, Timeline.Result.PASSED));
        assertEquals(
                List.of(),
                ReportJudge.judge(
                        Worlds.lan("inject birch drop-large above=1280"), reports, passed));
        for (String fault :
                List.of(
                        "birch drop-large above=1400",
                        "cedar drop-large above=1280",
                        "birch drop-large above=1280 peer=cedar")) {
            assertEquals(
                    1,
                    ReportJudge.judge(Worlds.lan("inject " + fault), reports, passed).size(),
                    fault);
        }
    }

    @Test
    void withoutAFaultStatusAndDoctorMustPass() {
        assertEquals("", reports("", List.of(), List.of()));
        assertEquals(
                "unhealthy/x unhealthy/y",
                reports("", finding("x", "cause"), finding("y", "cause")));
    }
}
