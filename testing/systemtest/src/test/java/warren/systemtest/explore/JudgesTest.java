// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.Remedy;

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
            return new DoctorResult(
                    findings.isEmpty(),
                    "verdict",
                    List.of(),
                    findings.stream()
                            .map(
                                    it ->
                                            new Diagnosis(
                                                    it.code(),
                                                    it.cause(),
                                                    List.of(),
                                                    List.of(Remedy.of(it.remedy())),
                                                    it.node()))
                            .toList());
        }

        @Override
        public Explanation why(Flow flow) {
            return doctor(flow.from().node());
        }
    }

    /// No node reports a problem, and `why` knows no owner of the target's address.
    private record UnknownAddress() implements Reports {
        @Override
        public List<Finding> status(String node) {
            return List.of();
        }

        @Override
        public Explanation doctor(String node) {
            return new DoctorResult(true, "verdict", List.of(), List.of());
        }

        @Override
        public Explanation why(Flow flow) {
            return new DoctorResult(
                    false, "refused: no node owns 10.100.0.2", List.of(), List.of());
        }
    }

    /// The verdicts on a `check until=expiry` in which all nodes list each other, except as given.
    ///
    /// @param listed whether `alder` lists `birch`, every 15 s; the last must complete the check
    private static String members(World world, String listed) {
        MemberJudge judge = new MemberJudge(world, new Deadlines(world, 0), true);
        for (int i = 0; i < listed.length(); i++) {
            List<String> all = List.of("alder", "birch", "cedar");
            List<String> withoutBirch = List.of("alder", "cedar");
            judge.addPeers("alder", listed.charAt(i) == '+' ? all : withoutBirch, 15 * i);
            judge.addPeers("birch", all, 15 * i);
            judge.addPeers(
                    "cedar",
                    new Expiry(world).listing("cedar", "birch") == Expiry.Listing.EXPIRES
                            ? withoutBirch
                            : all,
                    15 * i);
            assertEquals(i == listed.length() - 1, judge.isComplete(15 * i), listed);
        }
        return signatures(judge.verdict());
    }

    private static List<Finding> finding(String code, String cause) {
        return List.of(new Finding(code, cause, "remedy", null, null));
    }

    /// The verdicts if [#FLOW] fails after these steps.
    private static String reports(String then, List<Finding> status, List<Finding> why) {
        return reports(Worlds.lan(then), new Canned(status, why));
    }

    private static String reports(World world, Reports reports) {
        var failed = new Timeline.Attempt(FLOW, 0, Timeline.Result.TRANSFER_FAILED);
        return signatures(ReportJudge.judge(world, reports, List.of(failed)));
    }

    private static String signatures(List<Violation> violations) {
        return violations.stream()
                .map(Violation::signature)
                .distinct()
                .collect(Collectors.joining(" "));
    }

    /// @param results one attempt every 10 s, `+` if it passed; the last one must complete the
    ///     check
    private static String traffic(boolean required, String results) {
        return traffic(new Timeline(required, 30, 20, 0), results);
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
        assertEquals("", traffic(new Timeline(true, 30, 20, 60), "++---+++"));
        assertEquals("unstable", traffic(new Timeline(true, 30, 20, 60), "++----+++"));
        assertEquals("unstable", traffic(true, "++---+++"));
    }

    @Test
    void aDelayedFaultIsWatchedUntilItsHorizon() {
        assertEquals("", traffic(new Timeline(true, 30, 20, 90), "++++++++++"));
        assertEquals("", traffic(new Timeline(false, 30, 20, 90), "+++++++---"));
        assertEquals("", traffic(new Timeline(true, 30, 20, 90), "--++++---+++"));
        assertEquals("late", traffic(new Timeline(true, 30, 20, 90), "----++++++"));
        assertEquals("unstable", traffic(new Timeline(true, 30, 20, 90), "+++-+++-+++"));
        assertEquals("unstable", traffic(new Timeline(true, 30, 20, 90), "++++++++--+++"));
    }

    @Test
    void anUnknownCauseIsNoExplanation() {
        List<Finding> unknown =
                finding("peer-unreachable", "birch has not answered, and the cause is unknown");
        assertEquals(
                "unexplained/unknown-cause", reports("inject birch power-off", unknown, unknown));
    }

    @Test
    void reachingNoPeerIsAnExplanationOnlyIfAllPeersHaveFaults() {
        Finding alone =
                finding("peer-unreachable", "the cause is unknown; this node reaches no peer")
                        .getFirst();
        World both = Worlds.lan("inject birch power-off; inject cedar drop-all");
        assertTrue(new Blame(both).locates("alder", alone));
        assertFalse(new Blame(Worlds.lan("inject birch power-off")).locates("alder", alone));
        assertFalse(new Blame(Worlds.lan("inject alder drop-all")).locates("alder", alone));
    }

    @Test
    void anExcusedFindingCountsOnceInACheck() {
        World world = Worlds.lan("inject alder freeze-relay; repair alder freeze-relay");
        Reports reports = new Canned(finding("process-frozen", "it was stopped"), List.of());
        Exemptions exemptions = new Exemptions(world);
        for (int round = 0; round < 2; round++) {
            assertEquals(List.of(), ReportJudge.judge(world, reports, List.of(), exemptions));
        }
        assertEquals(List.of(Exemption.STATUS_CACHE, Exemption.FROZEN_ADVISORY), exemptions.list());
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

    @Test
    void aVanishedEphemeralNodeMustLeaveThePeersInTime() {
        World world = Worlds.ephemeral("inject birch power-off");
        assertEquals("", members(world, "+++--"));
        assertEquals("", members(world, "+++++-"));
        assertEquals("not-expired", members(world, "++++++"));
        assertEquals("not-expired", members(world, "+++-++"));
    }

    @Test
    void anOrdinaryCheckDoesNotWaitForTheExpiry() {
        World world = Worlds.ephemeral("inject birch power-off");
        MemberJudge judge = new MemberJudge(world, new Deadlines(world, 0), false);
        judge.addPeers("alder", List.of("birch", "cedar"), 0);
        assertTrue(judge.isComplete(0));
        assertEquals(List.of(), judge.verdict());
    }

    @Test
    void aNodeThatMustStayListedMayNotBeMissingOnce() {
        World stopped = Worlds.ephemeral("inject birch kill-agent");
        assertEquals("", members(stopped, "+++++"));
        assertEquals("forgotten/ephemeral", members(stopped, "+++-+"));
        assertEquals("forgotten/permanent", members(Worlds.lan("inject birch power-off"), "-"));
    }

    @Test
    void anExpiredNodeMustBeListedAgain() {
        World world = Worlds.ephemeral("inject birch power-off; check; repair birch power-off");
        assertEquals("", members(world, "-++++"));
        assertEquals("not-listed/ephemeral", members(world, "-----"));
    }

    @Test
    void anAbsentEphemeralNodeIsNoProblem() {
        World world = Worlds.ephemeral("inject birch power-off");
        List<Finding> silent = finding("peer-unreachable", "birch has not answered");
        List<Finding> unnamed = finding("peer-unreachable", "1 peer does not answer");
        assertEquals("", reports(world, new Canned(List.of(), silent)));
        assertEquals("unexplained", reports(world, new Canned(List.of(), List.of())));
        assertEquals(
                "absence-reported/peer-unreachable", reports(world, new Canned(silent, silent)));
        assertEquals(
                "absence-reported/peer-unreachable", reports(world, new Canned(unnamed, silent)));
    }

    @Test
    void aRuleMayReportAnEphemeralClientOnlyWhileThatClientRuns() {
        Reports reports = new Canned(finding("rule-incomplete", "refuses b on birch"), List.of());
        String steps = "inject birch %s; attach alder db allow=b";
        World stopped = Worlds.ephemeral(steps.formatted("kill-agent"));
        assertEquals("", signatures(ReportJudge.judge(stopped, reports, List.of())));
        World vanished = Worlds.ephemeral(steps.formatted("power-off"));
        assertEquals(
                "absence-reported/rule-incomplete",
                signatures(ReportJudge.judge(vanished, reports, List.of())));
    }

    @Test
    void aProblemThatEndsWithTheExpiryIsNoticed() {
        World world = Worlds.ephemeral("inject birch power-off; inject cedar power-off");
        MemberJudge judge = new MemberJudge(world, new Deadlines(world, 0), false);
        judge.addStatus("alder", "birch", finding("peer-unreachable", "cedar has not answered"));
        assertEquals("", signatures(judge.verdict()));
        judge.addStatus("alder", "birch", finding("peer-unreachable", "birch has not answered"));
        assertEquals("absence-reported/peer-unreachable", signatures(judge.verdict()));
    }

    @Test
    void anEphemeralNodeMustStillReportItsOwnFaults() {
        Reports silent =
                new Canned(List.of(), finding("peer-unreachable", "birch has not answered"));
        assertEquals("unreported", reports(Worlds.ephemeral("inject birch uplink-down"), silent));

        World world =
                Worlds.cluster(
                        "",
                        Worlds.EPHEMERAL,
                        Worlds.EPHEMERAL,
                        "inject birch container-link-down container=b");
        var failed =
                new Timeline.Attempt(
                        Worlds.flow(world, "b", "c"), 0, Timeline.Result.TRANSFER_FAILED);
        assertEquals(
                "unreported unexplained",
                signatures(ReportJudge.judge(world, silent, List.of(failed))));
    }

    @Test
    void onlyTheAddressesOfAnExpiredNodeMayBeUnknown() {
        String fault = "inject birch power-off";
        assertEquals("", reports(Worlds.ephemeral(fault), new UnknownAddress()));
        assertEquals("unreported unexplained", reports(Worlds.lan(fault), new UnknownAddress()));
        assertEquals(
                "unexplained",
                reports(Worlds.ephemeral("inject birch kill-agent"), new UnknownAddress()));
    }
}
