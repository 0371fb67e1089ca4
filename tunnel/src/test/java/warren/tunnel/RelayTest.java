// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import warren.lab.Await;
import warren.lab.Nat;

/// Two tunnels behind symmetric NATs, which can reach each other only through a relay.
@Tag("root")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class RelayTest {
    private static final String RECEIVED = "wg show wtn0 transfer | cut -f 2";

    private final RelayedPair pair = new RelayedPair(Nat.SYMMETRIC);

    @BeforeAll
    void start() {
        pair.a.startTunnel("wtn0");
        pair.b.startTunnel("wtn0");
        pair.configureA();
        pair.configureB();
        pair.admitBoth();
        pair.awaitPings();
    }

    @AfterAll
    void end() {
        pair.close();
    }

    @Test
    void streamsPassBothWays() {
        stream();
        pair.b.run("rm /run/wireguard/wtn0.sock");
        Await.until("b's tunnel ends", () -> !pair.b.hasLink("wtn0"));
        pair.b.startWireguardGo("wtn0");
        pair.configureB();
        pair.awaitPings();
        stream();
        assertFalse(pair.relaying.output().contains("Exception"), pair.relaying.output());
    }

    private void stream() {
        for (String selected : new String[] {"--format=m", "--reverse"}) {
            pair.b.start("iperf.log", "iperf3", "-s", "-1");
            Await.until(
                    "iperf3 listens",
                    () -> pair.b.succeeds("sh", "-c", "ss -ltnH | grep -q :5201"));
            pair.a.run("iperf3 -c 10.50.0.2 -n 50M " + selected);
            Await.until("iperf3 ends", () -> !pair.b.succeeds("pgrep", "iperf3"));
        }
    }

    @Test
    void sessionsOutliveAKilledRelay() throws Exception {
        String handshakes = pair.a.run("wg show wtn0 latest-handshakes");
        Process pings = pair.a.start("pings", "ping", "-i", "0.05", "-c", "200", "10.50.0.2");
        Await.until("pings", () -> pair.a.log("pings").contains("icmp_seq=20 "));
        pair.relaying.signal("KILL");
        pair.startRelay();
        assertEquals(0, pings.waitFor());
        pair.awaitPings(); // on a busy host, the relay may start after the last of those
        assertEquals(handshakes, pair.a.run("wg show wtn0 latest-handshakes"));
    }

    @Test
    void removedMemberReceivesNothing() {
        pair.admitOnlyA();
        Await.until("silence", () -> !pair.a.succeeds("ping", "-c1", "-W1", "10.50.0.2"));
        String received = pair.b.machine.sh(RECEIVED);
        assertFalse(pair.a.succeeds("ping", "-c", "5", "-i", "0.2", "-W", "1", "10.50.0.2"));
        assertEquals(received, pair.b.machine.sh(RECEIVED));
        pair.admitBoth();
        pair.awaitPings();
    }

    @Test
    void relayExitsWithoutMembersFileAndReportsStartup() throws Exception {
        assertTrue(startDetached().contains("bind UDP port 51822"));
        pair.endRelay();
        assertEquals(0, pair.relaying.nsenter().waitFor());
        assertEquals("", pair.relay.sh("ls /run/warren/relay"));
        assertEquals("no such file: /run/warren/relay/members", startDetached());
        pair.admitBoth();
        assertEquals("ready", startDetached());
        pair.awaitPings();
        pair.endRelay();
        pair.admitBoth();
        pair.startRelay();
        pair.awaitPings(); // the next test needs a session that this relay knows
    }

    private String startDetached() throws InterruptedException {
        List<String> command = pair.relay.on(TestNode.java(RelayMain.class));
        try {
            var started = DetachedProcess.start(command, "relay", Map.of(), Redirect.DISCARD);
            return started.awaitReady(Duration.ofMinutes(1)) ? "ready" : "late";
        } catch (IOException e) {
            return e.getMessage();
        }
    }
}
