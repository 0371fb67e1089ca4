// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.kernel.NodeNetwork;
import warren.cluster.node.FastCurves;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.NodeRequest;
import warren.control.PingReport;
import warren.control.Routes;

/// `ping`, `doctor` and `status` on slow and narrow paths.
@ExtendWith(FastCurves.class)
class SlowPathTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;

    @BeforeEach
    void twoNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(5));
        b.attach();
        agents.pass(Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @ParameterizedTest
    @CsvSource({"1100, 0", "2000, 0", "4000, 0", "2000, 60", "4000, 60"})
    void pingReachesASlowPeer(int millis, int afterSeconds) throws IOException {
        slowDown(millis, afterSeconds);
        long startNanos = a.host().nanoTime();
        PingReport ping = ping("b");
        PingReport.Hop hop = ping.hops().getFirst();
        assertEquals(hop.sent(), hop.micros().size());
        assertEquals("slow-path", ping.diagnosis().code());
        assertWithin(Duration.ofSeconds(15), startNanos);
    }

    @ParameterizedTest
    @CsvSource({"1100, 0", "2000, 0", "4000, 0", "2000, 60", "4000, 60"})
    void doctorPassesWithAnAdvisory(int millis, int afterSeconds) throws IOException {
        slowDown(millis, afterSeconds);
        long startNanos = a.host().nanoTime();
        DoctorResult report = a.daemon().call(Routes.DOCTOR);
        assertEquals(
                List.of("slow-path"), report.diagnoses().stream().map(Diagnosis::code).toList());
        assertTrue(report.good());
        assertWithin(Duration.ofSeconds(17), startNanos);
    }

    @ParameterizedTest
    @ValueSource(ints = {1100, 2000, 2600, 4000})
    void statusReportsNoProblem(int millis) {
        slowDown(millis, 0);
        for (int second = 0; second < 60; second++) {
            agents.pass(Duration.ofSeconds(1));
            assertEquals(List.of(), a.diagnoses(), "second " + second);
        }
    }

    @Test
    void aLateReplyToAProbeIsNotTakenForBlockedUdp() {
        slowDown(2000, 10);
        agents.network().filterTunnels(0);
        agents.network().blockTcp();
        Set<String> codes = new TreeSet<>();
        for (int i = 0; i < 20; i++) {
            agents.pass(Duration.ofSeconds(3));
            a.diagnoses().forEach(it -> codes.add(it.code()));
        }

        codes.remove("peer-unreachable"); // until the path has been checked
        assertEquals(Set.of("tunnel-filtered"), codes);
    }

    @Test
    void aStallLeavesNoTrace() throws IOException {
        slowDown(2000, 10);
        slowDown(0, 3);
        assertEquals(List.of(), a.daemon().call(Routes.DOCTOR).diagnoses());
    }

    @Test
    void statusDoesNotWaitLongForADeadPeer() throws IOException {
        agents.destroy(b);
        agents.pass(Duration.ofSeconds(10));
        long startNanos = a.host().nanoTime();
        assertEquals(1, a.diagnoses().size());
        assertWithin(Duration.ofMillis(2500), startNanos);
    }

    @Test
    void pingReportsASizeThatPasses() throws IOException {
        assertEquals(1420, ping(b.container().toString()).mtu());
        agents.network().filterTunnels(NodeNetwork.DEVICE_MTU);
        assertEquals(NodeNetwork.DEVICE_MTU, ping(b.container().toString()).mtu());
        agents.network().filterTunnels(1000);
        assertEquals("mtu-black-hole", ping(b.container().toString()).diagnosis().code());
    }

    private void slowDown(int millis, int seconds) {
        agents.network().slowDown(Duration.ofMillis(millis));
        agents.pass(Duration.ofSeconds(seconds));
    }

    private PingReport ping(String target) throws IOException {
        return a.daemon().call(Routes.PING, new NodeRequest(target));
    }

    private void assertWithin(Duration limit, long startNanos) {
        Duration taken = Duration.ofNanos(a.host().nanoTime() - startNanos);
        assertTrue(taken.compareTo(limit) < 0, taken::toString);
    }
}
