// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.Routes;
import warren.control.TrustRequest;
import warren.net.IpPrefix;

/// What must not wait for the next periodic full pass.
@ExtendWith(FastCurves.class)
class PartialPassTest {
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, 1);
        a = agents.init("a");
        b = agents.join("b", a);
        a.attach();
        b.attach();
        agents.pass(Duration.ofSeconds(20));
    }

    @Test
    void aFlushedRulesetAndTheHostFirewallAreRestoredWithinASecond() throws IOException {
        String before = a.rawText();
        restartPeriod();
        a.host().filter().flush();
        agents.pass(Duration.ofMillis(600));
        assertEquals(before, a.rawText());
        assertFalse(a.host().filter().pollChanges());
    }

    @Test
    void frequentPassesDoNotPreventPollingTheHostFirewall() throws IOException {
        int before = a.host().filter().polls();
        for (int second = 0; second < 12; second++) {
            a.daemon().running().components().reconciler.wake();
            agents.pass(Duration.ofSeconds(1));
        }
        assertTrue(a.host().filter().polls() >= before + 2, "one poll in five seconds");
    }

    @Test
    void aPeerThatStartsToTrustTheLanMaySendByVxlan() throws IOException {
        agents.network().blockVxlan(b.host()); // so that no route of a changes
        TrustRequest trust = new TrustRequest("192.168.0.0/16", false);
        a.daemon().call(Routes.CHANGE_TRUST, trust);
        agents.pass(Duration.ofSeconds(20));
        restartPeriod();
        b.daemon().call(Routes.CHANGE_TRUST, trust);
        agents.pass(Duration.ofSeconds(2));
        assertTrue(a.text().contains("may send as b.block unencrypted"), a.text());
    }

    @Test
    void theFastPathYieldsToANewForwardChainWithinASecond() throws IOException {
        Daemon node = a.daemon();
        assertEquals("inactive: this kernel has no eBPF", node.call(Routes.FAST_PATH).summary());
        assertEquals(List.of(), a.status().problems());
        restartPeriod();

        a.host().filter().addForwardChain("inet own forward");
        agents.pass(Duration.ofMillis(600));

        assertEquals(
                "inactive: it would bypass the forward rules in inet own forward",
                node.call(Routes.FAST_PATH).summary());
    }

    @Test
    void connectionsToAnUnusedSingleAddressOfAnIsolatedNetworkAreRefused() throws IOException {
        Agent c = agents.join("c", a);

        c.attach("10.100.200.9");
        agents.pass(Duration.ofSeconds(1));

        List<IpPrefix> refused =
                c.host().filter().rules().unused().blocks().stream()
                        .map(it -> it.prefix())
                        .toList();
        assertTrue(refused.contains(IpPrefix.parse("10.100.200.9/32")), refused::toString);
    }

    @Test
    void everyCopyOfTheTunnelsKeyIsWiped() throws IOException {
        a.daemon().call(Routes.ROTATE_KEY);
        agents.pass(Duration.ofMinutes(1));
        assertEquals(0, a.host().tunnel().unwipedKeys());
    }

    private void restartPeriod() throws IOException {
        a.daemon().running().components().reconciler.passNow();
    }
}
