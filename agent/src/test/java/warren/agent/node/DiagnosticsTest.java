// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.LinkFault;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.kernel.Conntrack;
import warren.cluster.node.FastCurves;
import warren.control.Diagnosis;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.Status;
import warren.control.WhyRequest;

/// Three whole agents in memory that diagnose connectivity between each other.
@ExtendWith(FastCurves.class)
class DiagnosticsTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;
    private Agents.Agent c;

    @BeforeEach
    void threeNodesWithAContainerEach() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        agents.pass(Duration.ofSeconds(5));
        agents.attachAll();
        agents.settle();
        agents.pass(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    private static Explanation why(Agents.Agent agent, String from, String to) throws IOException {
        return agent.daemon().call(Routes.WHY, new WhyRequest(from, to));
    }

    @Test
    void matrixShowsAFaultBetweenOtherNodes() throws IOException {
        String idA = a.status().node().id();
        String idB = b.status().node().id();
        MatrixRequest request = new MatrixRequest(List.of(idA, "unknown"), List.of(idB));
        List<MatrixRow> rows = c.daemon().call(Routes.MATRIX, request);
        assertEquals(List.of(idA), rows.stream().map(MatrixRow::id).toList());
        assertEquals(
                List.of(idB), rows.getFirst().cells().stream().map(MatrixRow.Cell::id).toList());
        assertFalse(rows.getFirst().cells().getFirst().down());

        agents.network()
                .connect((from, to) -> !Set.of(a.host(), b.host()).equals(Set.of(from, to)));
        agents.pass(Duration.ofSeconds(30));
        assertTrue(c.daemon().call(Routes.MATRIX, request).getFirst().cells().getFirst().down());

        assertEquals(List.of(), b.daemon().call(Routes.MATRIX, request));

        MatrixRequest tooLarge = new MatrixRequest(Collections.nCopies(17, idA), List.of());
        assertThrows(RefusedException.class, () -> c.daemon().call(Routes.MATRIX, tooLarge));
    }

    @Test
    void aFaultInsideAContainerIsReportedOnlyForThatContainer() throws IOException {
        MemoryContainer.start(b, "broken", null, null);
        assertEquals(List.of(), b.status().problems());
        int inspections = b.host().containers().inspections;
        assertEquals(List.of(), b.status().problems());
        b.host().containers().faults.put("broken", LinkFault.NO_ROUTE);
        agents.pass(Duration.ofSeconds(25));
        assertEquals(inspections, b.host().containers().inspections, "cached, and then idle");

        String problems = b.status().problems().toString();
        assertTrue(problems.matches(".*container broken .* has no route.*"), problems);
        for (Agents.Agent from : List.of(a, b)) {
            Explanation other = why(from, null, b.container().toString());
            assertTrue(other.good() && !other.verdict().contains("broken"), other::toString);
        }
        b.host().containers().faults.clear();
        assertEquals(List.of(), b.status().problems());
    }

    /// Until the delay is over, echo replies arrive but the much longer reports do not.
    @ParameterizedTest
    @CsvSource({"a, 2500", "b, 6000"})
    void whyWaitsForALateReportFromAnAgentThatAnswersEchoes(String from, int delayMillis)
            throws IOException {
        agents.network().filterTunnels(250);
        agents.network()
                .after(
                        Duration.ofMillis(delayMillis),
                        () -> agents.network().filterTunnels(Integer.MAX_VALUE));

        Explanation result = why(a, from, b.container().toString());

        assertTrue(
                result.steps().stream()
                        .anyMatch(it -> it.node().equals("b") && it.about().equals("container")),
                result::toString);
    }

    /// The shorter silence ends just after the first requests have timed out. In memory, those
    /// requests run one after another.
    @ParameterizedTest
    @CsvSource({"2500, true", "60000, false"})
    void whyBlamesAFirewallOnlyIfARunningAgentStaysSilent(int silentMillis, boolean good)
            throws IOException {
        for (String target : List.of("b", b.container().toString())) {
            b.host().dropAgentDatagrams(true);
            agents.network()
                    .after(
                            Duration.ofMillis(silentMillis),
                            () -> b.host().dropAgentDatagrams(false));
            Explanation answer = why(a, null, target);
            assertEquals(
                    good ? List.of() : List.of("firewall-drops-gossip"),
                    answer.findings().stream().map(Finding::code).toList(),
                    answer::toString);
            agents.pass(Duration.ofSeconds(5));
        }
    }

    @Test
    void acceptsOtherSpellingsOfNames() throws IOException {
        for (String name : List.of("B", "b.warren.internal", "“B.Warren.Internal.”")) {
            String verdict = why(c, "a.", name).verdict();
            assertTrue(verdict.matches("a[.]? reaches .* from a.* on b .*"), verdict);
        }
        assertTrue(why(a, null, "'" + b.container() + "'").good());
    }

    @Test
    void repeatingAnEvictionSparesANodeThatDiffersInCase() throws IOException {
        agents.join("B", a);
        agents.pass(Duration.ofSeconds(5));
        assertEquals("B", a.daemon().call(Routes.EVICT, new NodeRequest("B")).name());
        agents.pass(Duration.ofSeconds(5));
        assertThrows(
                RefusedException.class, () -> a.daemon().call(Routes.EVICT, new NodeRequest("B")));
    }

    @Test
    void findsNodesAndContainersFromAnyNode() throws IOException {
        assertTrue(why(a, null, "b").verdict().matches("a reaches b .* is direct.*"));
        Explanation container = why(c, "a", b.container().toString());
        assertTrue(container.good(), container::toString);
        assertTrue(
                container.verdict().startsWith("a reaches " + b.container() + " (a ping from a "));
        assertThrows(RefusedException.class, () -> why(a, null, "nobody"));
        assertTrue(a.daemon().call(Routes.DOCTOR).good(), a.daemon().call(Routes.DOCTOR)::toString);
        assertEquals(
                5, a.daemon().call(Routes.PING, new NodeRequest("b")).hops().getFirst().sent());
    }

    @Test
    void queriesOtherNodesAboutASilentNode() throws IOException {
        MemoryHost one = a.host();
        MemoryHost other = b.host();
        agents.network().connect((from, to) -> !Set.of(one, other).equals(Set.of(from, to)));
        agents.pass(Duration.ofSeconds(30));
        Explanation cut = why(a, null, "b");
        assertFalse(cut.good());
        assertTrue(cut.verdict().contains("(other nodes reach it); open UDP 51820"), cut.verdict());
        assertTrue(
                cut.steps().stream().anyMatch(step -> step.node().equals("b")),
                "b was not asked: " + cut);
    }

    @Test
    void doctorAndStatusNameMissingKernelFeatures() throws IOException {
        a.host().filter().lack(NftFeature.NAMED_COUNTERS);
        Explanation minor = a.daemon().call(Routes.DOCTOR);
        assertTrue(minor.good() && minor.toString().contains("CONFIG_NFT_OBJREF"), minor::toString);
        a.host().filter().lack(NftFeature.MASQUERADE);
        assertTrue(a.daemon().call(Routes.DOCTOR).verdict().contains("CONFIG_NFT_MASQ"));
        assertEquals("nat-unavailable", a.status().findings().getFirst().code());
    }

    @Test
    void allThreeCommandsDistinguishAStoppedAgentFromAnUnknownCause() throws IOException {
        b.kill();
        assertCode("peer-agent-down", 2);
        b.host().tunnel().remove();
        assertCode("peer-agent-down", 1);
        agents.network().connect((from, to) -> from != b.host() && to != b.host());
        assertCode("peer-unreachable", 1);
    }

    private void assertCode(String code, int connected) throws IOException {
        agents.pass(Duration.ofSeconds(30));
        Status status = a.status();
        assertEquals(connected, status.peers().connected());
        for (List<Finding> found :
                List.of(
                        status.findings(),
                        a.daemon().doctor().findings(),
                        why(a, null, "b").findings())) {
            assertEquals(
                    List.of(code), found.stream().map(Finding::code).toList(), found::toString);
        }
    }

    @Test
    void allThreeCommandsReportAFullConntrackTable() throws IOException {
        a.host().setConntrack(new Conntrack(127, 128));
        assertCode("conntrack-full", 2);
        assertEquals(
                "sysctl -w net.netfilter.nf_conntrack_max=256",
                a.status().findings().getFirst().command());
        assertTrue(
                why(b, null, "a")
                        .findings()
                        .getFirst()
                        .line()
                        .startsWith("on a, this host's conntrack table is full"));
        for (Conntrack room : List.of(new Conntrack(100, 128), new Conntrack(100, 0))) {
            a.host().setConntrack(room);
            assertEquals(List.of(), a.status().findings());
        }
    }

    @Test
    void aReinstalledMachineIsRecognisedAndItsOldNodeCanBeForgotten() throws IOException {
        String old = b.status().node().id();
        agents.network().connect((from, to) -> from != b.host() && to != b.host());
        b.leave(new LeaveRequest(true));
        agents.unite();
        b.join(
                new JoinRequest(
                        a.daemon().call(Routes.TOKEN).token(), "b", List.of(), false, null, null));
        b.attach();
        agents.pass(Duration.ofSeconds(40));
        String handle = old.substring(0, 8);
        for (Agents.Agent each : agents.all()) {
            for (List<Finding> found :
                    List.of(
                            each.status().findings(),
                            each.daemon().doctor().findings(),
                            why(each, null, old).findings())) {
                assertEquals(
                        List.of("peer-replaced"),
                        found.stream().map(Finding::code).toList(),
                        found::toString);
                assertTrue(found.getFirst().remedy().contains("`warren forget " + handle + "`"));
            }
        }
        a.daemon().call(Routes.FORGET, new NodeRequest(handle));
        agents.pass(Duration.ofSeconds(10));
        assertEquals(List.of(), c.status().findings());
    }

    @Test
    void doctorWorksWithoutACluster() throws IOException {
        c.leave(new LeaveRequest(true));
        assertFalse(ProblemCode.JOIN_PORT_IN_USE.isIn(c.daemon().doctor().diagnoses()));
        c.host().refuseJoinPortCheck();
        assertTrue(ProblemCode.JOIN_PORT_IN_USE.isIn(c.daemon().doctor().diagnoses()));
    }

    @Test
    void remembersEvictedNodes() throws IOException {
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        agents.pass(Duration.ofSeconds(5));
        String verdict = why(c, null, "b").verdict();
        assertTrue(verdict.contains(": b was evicted from the cluster"), verdict);
        agents.pass(Duration.ofMinutes(2));
        String own = why(b, null, "a").verdict();
        assertTrue(own.contains("this node was evicted"), own);
    }

    @Test
    void aRestartDoesNotMakeADeadPeerLookFirewalled() throws IOException {
        agents.cutOff(b);
        agents.pass(Duration.ofSeconds(25));
        a.restart();
        for (int second = 0; second < 30; second++) {
            agents.pass(Duration.ofSeconds(1));
            List<Diagnosis> problems = a.diagnoses();
            assertFalse(ProblemCode.UDP_BLOCKED.isIn(problems), problems::toString);
        }
        assertTrue(ProblemCode.PEER_UNREACHABLE.isIn(a.diagnoses()));
    }
}
