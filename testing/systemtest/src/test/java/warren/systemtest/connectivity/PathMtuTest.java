// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Router;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Three nodes behind a router. It lowers the path MTU to one of them while containers exchange
/// data, first with ICMP errors and then without.
@Tag("root")
@Tag("long")
class PathMtuTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";

    /// Prints the ping sizes that get no reply, including fragmented ones.
    private static final String EVERY_SIZE =
            """
            for to in "$@"; do
              for size in $(seq 1100 13 1500) 4000 8800 20000; do
                { ping -q -c5 -i0.2 -W2 -s $size $to >/dev/null || echo $to $size; } &
              done
            done
            wait
            """;

    private WarrenNode a;
    private WarrenNode b;
    private String cb6;

    @Test
    void trafficSurvivesMtuChanges() {
        assertSurvivesMtuChanges(false);
    }

    @Test
    void trafficSurvivesMtuChangesOverIpv6() {
        assertSurvivesMtuChanges(true);
    }

    private void assertSurvivesMtuChanges(boolean ipv6) {
        try (Router router = new Router(ipv6)) {
            a = new WarrenNode(router.machine("a"), Dist.launcher());
            b = new WarrenNode(router.machine("b"), Dist.launcher());
            WarrenNode c = new WarrenNode(router.machine("c"), Dist.launcher());
            a.init();
            b.join(a);
            c.join(a);
            a.container("ca", CA);
            b.container("cb", CB);
            cb6 =
                    b.machine()
                            .sh("ip -n cb -6 -o addr show dev eth0 scope global")
                            .replaceAll("(?s).*inet6 ([^/]*)/.*", "$1");
            a.awaitPing("ca", CB);
            Running stream = startStream();

            assertTrafficContinues(8920);
            router.narrow(b.machine(), 1400);
            assertTrafficContinues(1312);
            router.fallSilent();
            router.narrow(b.machine(), 1500);
            a.machine().sh("ip link set eth0 mtu 8000"); // triggers path MTU discovery
            assertTrafficContinues(1408);
            router.narrow(b.machine(), 1280);
            assertTrafficContinues(1200);
            assertTrue(stream.isAlive(), stream.output());
            a.await(
                    "the way to c is as wide as ever",
                    agent -> agent.peers().stream().anyMatch(peer -> peer.mtu() == 7920));
        }
    }

    /// Starts a TCP connection with 20 Mbit/s between the containers.
    private Running startStream() {
        String server = "ip netns exec cb iperf3 -s";
        b.machine().start(b.machine().file("/run/iperf"), server.split(" "));
        Await.until(
                "iperf3 listens",
                () -> b.inContainer("cb", "ss", "-Hltn", "sport = 5201").out().contains("LISTEN"));
        String client = "ip netns exec ca iperf3 -t 3600 -b 20M -c " + CB;
        return a.machine().start(a.machine().file("/run/iperf"), client.split(" "));
    }

    /// Waits for this path MTU to b, and checks that all traffic continues.
    private void assertTrafficContinues(int mtu) {
        a.await(
                "packets to b have at most " + mtu,
                agent ->
                        agent.peers().stream()
                                .anyMatch(peer -> peer.name().equals("b") && peer.mtu() == mtu));
        long before = received();
        Await.until(
                "the stream goes on at " + mtu,
                Duration.ofSeconds(30),
                () -> received() > before + 5_000_000);
        String lost = a.inContainer("ca", "sh", "-c", EVERY_SIZE, "sh", CB, cb6).out();
        assertEquals("", lost);
    }

    private long received() {
        return Long.parseLong(
                b.inContainer("cb", "cat", "/sys/class/net/eth0/statistics/rx_bytes")
                        .out()
                        .strip());
    }
}
