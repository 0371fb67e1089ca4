// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.FastCurves;
import warren.control.Finding;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;

/// What two whole agents report when an agent and its tunnel do not fail together.
@ExtendWith(FastCurves.class)
class TunnelHealthTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;

    @BeforeEach
    void twoNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        pass(20);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    private List<String> problems() throws IOException {
        return a.status().findings().stream().map(Finding::code).toList();
    }

    private PeerStatus peer() throws IOException {
        return a.peers().getFirst();
    }

    @ParameterizedTest
    @CsvSource({"0, tunnel-filtered", "540, mtu-black-hole"})
    void statusAndWhyNameAFilterUntilItIsRemoved(int largest, String code) throws IOException {
        agents.network().filterTunnels(largest);
        pass(30);
        assertEquals(List.of(code), problems());
        assertEquals(
                code,
                a.daemon()
                        .call(Routes.WHY, new WhyRequest(null, "b"))
                        .findings()
                        .getFirst()
                        .code());
        assertEquals("none", peer().path());

        agents.network().filterTunnels(Integer.MAX_VALUE);
        pass(30);
        assertEquals(List.of(), problems());
        assertEquals("direct", peer().path());
    }

    /// Under heavy loss, a check may get no reply at all, and then names another fault.
    @Test
    void whyMeasuresTheLossOnAPathThatHasFailedItsCheck() throws IOException {
        agents.network().filterTunnels(0);
        pass(30);
        agents.network().filterTunnels(Integer.MAX_VALUE);
        a.host().losePings(70);

        var why = a.daemon().call(Routes.WHY, new WhyRequest(null, "b"));

        assertTrue(why.verdict().contains("b answers only 6 of 20 pings"), why::verdict);
    }

    @Test
    void whyTestsLargePacketsAlthoughThePeersAgentIsStopped() throws IOException {
        b.attach();
        pass(5);
        var request = new WhyRequest(null, b.container().toString());
        b.kill();
        assertTrue(a.daemon().call(Routes.WHY, request).good());

        agents.network().filterTunnels(1300);
        var why = a.daemon().call(Routes.WHY, request);
        assertEquals("mtu-black-hole", why.findings().getFirst().code(), why::verdict);
    }

    @Test
    void whyForAnUnknownNameMentionsUnreachablePeers() {
        agents.network().filterTunnels(0);
        pass(30);
        RefusedException refusal =
                assertThrows(
                        RefusedException.class,
                        () -> a.daemon().call(Routes.WHY, new WhyRequest(null, "db")));
        String line = refusal.problem().line();
        assertTrue(line.contains("containers on b, which it does not reach"), line);
    }

    @Test
    void whyDoesNotBlameTheUnderlayForAPathWithinTheNode() throws IOException {
        a.attach();
        a.configure("transport = websocket");
        pass(30);
        assertTrue(problems().contains("no-entry-point"), problems()::toString);
        var local = a.daemon().call(Routes.WHY, new WhyRequest(null, a.container().toString()));
        assertTrue(local.good(), local::toString);
    }

    @Test
    void aJoinOverTcpRevivesNoPeer() throws IOException {
        agents.network().filterTunnels(0);
        pass(30);
        for (int second = 0; second < 120; second++) {
            assertEquals("dead", peer().state(), "after " + second + " s");
            pass(1);
        }
    }

    @Test
    void aJoinOverTcpRevivesNoPeerWhoseRecordHasChanged() throws IOException {
        agents.network().filterTunnels(0);
        pass(30);
        b.restart();
        for (int second = 0; second < 60; second++) {
            pass(1);
            assertEquals("dead", peer().state(), "after " + second + " s");
        }
    }

    @Test
    void aRejoinThatBringsANewSecretAlsoUpdatesThePresharedKey() throws IOException {
        b.powerOff();
        a.daemon().call(Routes.ROTATE_SECRET);
        int newest = a.status().secret().epoch();
        agents.network().filterTunnels(0);
        b.restart();
        for (int second = 0;
                second < 60 && b.daemon().call(Routes.SECRET).epoch() != newest;
                second++) {
            pass(1);
        }
        assertEquals(newest, b.daemon().call(Routes.SECRET).epoch());
        pass(1);
        assertEquals(List.of(), a.daemon().call(Routes.SECRET).waiting());
        assertTrue(a.host().tunnel().agreesWith(b.host().tunnel()));
    }

    @Test
    void attachIsRefusedWhileTheTunnelsPortIsTaken() throws IOException {
        a.powerOff();
        a.host().tunnel().remove();
        a.host().tunnel().takePort();
        a.restart();
        pass(5);
        String refusal = assertThrows(RefusedException.class, a::attach).getMessage();
        assertTrue(refusal.contains("perl uses UDP 51820"), refusal);

        a.host().tunnel().refuse(null);
        a.attach();
        pass(30);
        assertEquals(List.of(), problems());
    }

    @Test
    void aPeerWhoseTunnelHasLostItsPortIsNotTakenForFiltered() throws IOException {
        b.host().tunnel().takePort();
        agents.network().filterTunnels(0);
        pass(90);
        assertEquals(List.of("udp-blocked"), problems());
    }

    @Test
    void forcingWebSocketNeedsAnEntryPoint() throws IOException {
        a.configure("transport = websocket");
        pass(5);
        assertEquals(List.of("no-entry-point"), problems());
    }
}
