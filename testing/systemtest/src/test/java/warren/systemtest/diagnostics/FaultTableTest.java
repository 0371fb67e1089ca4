// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import warren.control.Finding;
import warren.control.PeerCount;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Status;
import warren.control.WhyRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.WarrenNode;

/// For each of the [Faults], `status`, `doctor` and `why` report its code and no other, and the
/// printed remedy clears it. No node makes a false statement meanwhile ([FaultAudit]).
/// `-Dwarren.faults=REGEX` selects rows by name.
@Tag("root")
@Tag("long")
final class FaultTableTest {
    private static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("warren.faults.seconds", 40));

    /// Shared by the rows until one fails.
    private static @Nullable FaultLab lab;

    private final Map<String, String> lastAnswers = new TreeMap<>();
    private final Map<String, String> seenCodes = new TreeMap<>();

    @AfterAll
    static void closeLab() {
        if (lab != null) {
            lab.close();
            lab = null;
        }
    }

    @TestFactory
    Stream<DynamicTest> eachFault() {
        return Faults.all()
                .filter(fault -> fault.name().matches(System.getProperty("warren.faults", ".*")))
                .map(
                        fault ->
                                DynamicTest.dynamicTest(
                                        fault.name(), () -> inLab(() -> check(fault))));
    }

    /// Periodic passes are 30 s apart, so they cannot repair all of these in time.
    @Test
    void aForwardingResetIsRepairedWithinSeconds() {
        inLab(
                () -> {
                    for (String family : List.of("ipv4", "ipv6", "ipv4", "ipv6")) {
                        String settings = "/proc/sys/net/" + family + "/conf/";
                        lab.a
                                .machine()
                                .sh(
                                        "echo 1 >%1$sall/forwarding; echo 0 >%1$sall/forwarding"
                                                .formatted(settings));
                        Await.until(
                                family + " is forwarded again",
                                Duration.ofSeconds(10),
                                () ->
                                        !lab.a
                                                .machine()
                                                .sh(
                                                        "cat %1$swg0/forwarding %1$swr??????????/forwarding"
                                                                .formatted(settings))
                                                .contains("0"),
                                lab.a::log);
                    }
                    lab.a.assertReaches("ca", FaultLab.CB);
                });
    }

    @Test
    void aSilentPeerBehindARelayIsNotBlamedOnUdpThatPasses() {
        inLab(
                () -> {
                    Faults.dropTunnelInputWhileRelayed(lab);
                    // Each `why` takes over a second, so together they outlast a trial of the
                    // direct path.
                    for (int i = 0; i < 8; i++) {
                        String verdict =
                                lab.a.ask(agent -> agent.why(new WhyRequest(null, "b"))).verdict();
                        assertFalse(verdict.contains("UDP 51820"), verdict);
                        assertTrue(
                                verdict.matches(".*(on b|there)[^;]*: `warren doctor`.*"), verdict);
                    }
                });
        closeLab();
    }

    private static void inLab(Runnable test) {
        try {
            if (lab == null) {
                lab = new FaultLab();
                lab.start();
                awaitHealthy();
            }
            test.run();
        } catch (RuntimeException | AssertionError e) {
            closeLab();
            throw e;
        }
    }

    private void check(Fault fault) {
        long start = System.nanoTime();
        seenCodes.clear();
        fault.inject().apply(lab);
        awaitCodes(Set.of(fault.code()), fault.related());
        // Some advice is given only once gossip has declared the peer dead.
        Await.until(
                "status says " + fault.words(),
                TIMEOUT,
                () -> lab.a.ask(AgentCalls::status).problems().toString().contains(fault.words()),
                () -> lab.a.ask(AgentCalls::status).jsonText());
        Map<String, String> falseCauses = new TreeMap<>(seenCodes);
        falseCauses
                .keySet()
                .removeIf(code -> fault.explains(code) || FaultAudit.UNDECIDED.contains(code));
        Status status = lab.a.ask(AgentCalls::status);
        System.out.printf(
                "%s after %d s: %s%n",
                fault, Duration.ofNanos(System.nanoTime() - start).toSeconds(), status.problems());
        assertFalse(status.findings().isEmpty(), "the problem cleared by itself");
        if (fault.code().equals("udp-blocked")) {
            assertEquals(1, status.peers().connected(), status::jsonText);
        }
        List<String> falseStatements = new FaultAudit(lab, fault).falseStatements();
        applyRemedy(fault, status.findings());
        awaitCodes(Set.of(), fault.related());
        fault.cleanup().apply(lab);
        awaitHealthy();
        assertEquals(Map.of(), falseCauses, "reported before the real cause");
        assertEquals("", String.join("\n", falseStatements));
    }

    private static void applyRemedy(Fault fault, List<Finding> findings) {
        Finding first = findings.getFirst();
        assertTrue(first.line().contains(fault.words()), first::jsonText);
        if (first.command() == null) {
            assertNotNull(fault.remedy(), () -> "no command in " + first.jsonText());
            fault.remedy().apply(lab);
        } else {
            findings.forEach(finding -> lab.machineOf(finding).sh(finding.command()));
        }
    }

    /// @param related what `doctor` may report as well, from its additional tests
    private void awaitCodes(Set<String> codes, Set<String> related) {
        lastAnswers.clear();
        Await.until(
                "all three commands report " + codes,
                TIMEOUT,
                () -> agree(codes, related),
                () -> String.join("\n", lastAnswers.values()) + "\n" + lab.a.log());
    }

    private boolean agree(Set<String> codes, Set<String> related) {
        // Some drops are only noticed under traffic.
        lab.a.inContainer("ca", "ping", "-c3", "-i0.1", "-W0.2", FaultLab.CB);

        WhyRequest path = new WhyRequest(null, target());
        return reports("status", codes, agent -> agent.status().findings())
                && reports(
                        "doctor",
                        codes,
                        agent ->
                                agent.doctor().findings().stream()
                                        .filter(each -> !related.contains(each.code()))
                                        .toList())
                && reports("why", codes, agent -> why(agent, path));
    }

    /// The target of `why`: the container on `b`, unless the fault has removed `b` or has left an
    /// old `c` behind.
    private static String target() {
        if (lab.a.ask(AgentCalls::status).peers() == null) {
            return FaultLab.CB;
        }
        List<PeerStatus> peers =
                lab.a.ask(AgentCalls::peers).stream()
                        .filter(peer -> !peer.state().equals("left"))
                        .toList();
        List<PeerStatus> namesakes =
                peers.stream().filter(peer -> peer.name().equals("c")).toList();
        if (namesakes.size() > 1) {
            return namesakes.stream()
                    .filter(peer -> peer.state().equals("dead"))
                    .map(PeerStatus::id)
                    .findFirst()
                    .orElse(FaultLab.CB);
        }
        return peers.stream().anyMatch(peer -> peer.name().equals("b")) ? FaultLab.CB : FaultLab.CA;
    }

    /// A node that cannot run refuses `why`, with the line of its finding.
    private static List<Finding> why(AgentCalls agent, WhyRequest path) throws IOException {
        try {
            return agent.why(path).findings();
        } catch (RefusedException e) {
            return List.of(
                    agent.status().findings().stream()
                            .filter(finding -> finding.line().equals(e.getMessage()))
                            .findFirst()
                            .orElseThrow(() -> e));
        }
    }

    private boolean reports(
            String command, Set<String> codes, WarrenNode.Question<List<Finding>> question) {
        try {
            List<Finding> findings = question.ask(lab.a.control());
            lastAnswers.put(
                    command, command + ": " + findings.stream().map(Finding::jsonText).toList());
            findings.forEach(
                    finding -> seenCodes.put(finding.code(), command + ": " + finding.line()));
            return codes.equals(findings.stream().map(Finding::code).collect(Collectors.toSet()));
        } catch (IOException e) {
            lastAnswers.put(command, command + ": " + e);
            return false;
        }
    }

    private static void awaitHealthy() {
        Await.until(
                "the lab is healthy",
                TIMEOUT,
                () ->
                        lab.a.reaches("ca", FaultLab.CB)
                                && statuses()
                                        .allMatch(
                                                status ->
                                                        status.findings().isEmpty()
                                                                && new PeerCount(2, 2, 0)
                                                                        .equals(status.peers())),
                () ->
                        statuses()
                                .map(status -> status.peers() + " " + status.problems())
                                .collect(Collectors.joining("\n")));
    }

    private static Stream<Status> statuses() {
        return lab.nodes().stream().map(node -> node.ask(AgentCalls::status));
    }
}
