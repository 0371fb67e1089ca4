// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// Measures the outage between containers `ca` and `cb` on two nodes while the path between them is
/// disrupted.
public final class Interruption {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";
    private static final int PINGS_PER_SECOND = 20;

    private Interruption() {}

    /// Attaches the two containers, and waits until one reaches the other.
    public static void containers(WarrenNode a, WarrenNode b) {
        a.container("ca", CA);
        b.container("cb", CB);
        a.awaitPing("ca", CB);
    }

    /// Asserts that pings resume after the event and that an open TCP connection survives it.
    /// Prints the outage, whose limits are in [RecoveryBenchmark].
    public static void assertRecovers(WarrenNode a, WarrenNode b, String what, Runnable event) {
        Running server = start(b, "ip netns exec cb iperf3 -s -1");
        try {
            Await.until(
                    "iperf3 listens",
                    () ->
                            b.inContainer("cb", "ss", "-Hltn", "sport = 5201")
                                    .out()
                                    .contains("5201"));
            Running stream = start(a, "ip netns exec ca iperf3 -t 3600 -b 2M -l 4K -c " + CB);
            try {
                awaitData(stream, b);
                SteadyPing ping = new SteadyPing(a, "ca", CB);
                event.run();
                double gap = (double) longestRun(ping.unanswered()) / PINGS_PER_SECOND;
                System.out.printf("%s: %.2f s without an answer%n", what, gap);
                awaitData(stream, b);
            } finally {
                stream.signal("KILL");
            }
        } finally {
            server.signal("KILL");
        }
    }

    /// Waits for more segments than the connection setup or retransmissions would explain.
    private static void awaitData(Running stream, WarrenNode receiver) {
        long enough = receivedSegments(receiver) + 30;
        Await.until(
                "the TCP stream delivers data",
                Await.TIMEOUT,
                () -> !stream.isAlive() || receivedSegments(receiver) >= enough,
                stream::output);
        assertTrue(stream.isAlive(), stream::output);
    }

    private static long receivedSegments(WarrenNode node) {
        String json = node.inContainer("cb", "nstat", "-aszj", "TcpInSegs").orFail().out();
        return JsonMapper.shared().readTree(json).at("/kernel/TcpInSegs").asLong();
    }

    private static Running start(WarrenNode node, String command) {
        return node.machine().start(node.machine().file("/run/iperf3.log"), command.split(" "));
    }

    private static int longestRun(List<Integer> numbers) {
        int longest = 0;
        int run = 0;
        int last = -1;
        for (int number : numbers) {
            run = number == last + 1 ? run + 1 : 1;
            longest = Math.max(longest, run);
            last = number;
        }
        return longest;
    }
}
