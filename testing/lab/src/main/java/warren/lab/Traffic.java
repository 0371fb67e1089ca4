// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static warren.lab.TwoSites.ADDRESS_B;
import static warren.lab.TwoSites.CONTAINER;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A ping every 10 ms and a TCP stream between the containers of [TwoSites].
public final class Traffic {
    private static final Pattern REPLY =
            Pattern.compile("\\[(\\d+)[.](\\d{3})\\d*] .* icmp_seq=(\\d+) ttl=");

    /// @param lostPings their sequence numbers
    /// @param lostSegments TCP retransmissions that the receiver did not report as duplicates
    /// @param longestPause the longest time between two ping replies
    public record Result(
            int pings, List<Integer> lostPings, long lostSegments, Duration longestPause) {}

    private final TwoSites sites;
    private final Running server;
    private final Running stream;
    private final Running ping;
    private final long lostBefore;

    /// Returns once the traffic flows.
    public Traffic(TwoSites sites) {
        this.sites = sites;
        server = start(sites.b, "iperf3 -s -1");
        server.await(
                "iperf3 listens",
                Await.TIMEOUT,
                () ->
                        !sites.b
                                .inContainer(CONTAINER, "ss", "-Hltn", "sport = 5201")
                                .out()
                                .isBlank());
        stream = start(sites.a, "iperf3 -t 3600 -i 0 -b 1M -l 2K -c " + ADDRESS_B);
        ping = start(sites.a, "ping -n -D -i 0.01 " + ADDRESS_B);
        lostBefore = awaitLostSegments();
    }

    /// Waits for more traffic, then stops it.
    ///
    /// @throws LabException if the TCP connection broke
    public Result stop() {
        long lostSegments = Math.max(0, awaitLostSegments() - lostBefore);
        ping.signal("INT");
        stream.signal("KILL");
        server.signal("KILL");
        BitSet answered = new BitSet();
        int sequence = 0;
        long previousMillis = Long.MAX_VALUE;
        long pauseMillis = 0;
        for (MatchResult reply : replies()) {
            sequence += (short) (Integer.parseInt(reply.group(3)) - sequence); // it has 16 bits
            answered.set(sequence);
            long millis = Long.parseLong(reply.group(1) + reply.group(2));
            pauseMillis = Math.max(pauseMillis, millis - previousMillis);
            previousMillis = millis;
        }
        int pings = answered.length() - 1;
        answered.flip(1, pings + 1);
        return new Result(
                pings,
                answered.stream().boxed().toList(),
                lostSegments,
                Duration.ofMillis(pauseMillis));
    }

    private void awaitProgress() {
        int replies = replies().size() + 20;
        long segments = counters(sites.b).required("TcpInSegs").asLong() + 30;
        ping.await("pings are answered", Await.TIMEOUT, () -> replies().size() >= replies);
        stream.await(
                "TCP delivers data",
                Await.TIMEOUT,
                () -> counters(sites.b).required("TcpInSegs").asLong() >= segments);
        if (!stream.isAlive()) {
            throw new LabException("the TCP connection broke: " + stream.output());
        }
    }

    private List<MatchResult> replies() {
        return REPLY.matcher(ping.output()).results().toList();
    }

    /// Waits for more traffic, then returns how many segments were lost since the container
    /// started.
    ///
    /// On a busy machine, TCP also retransmits segments that are only late. Such a segment looks
    /// lost until the receiver reports the duplicate. This method therefore waits until all
    /// retransmissions are reported as duplicates, or until traffic flows without a retransmission.
    private long awaitLostSegments() {
        AtomicLong lost = new AtomicLong();
        Await.until(
                "TCP delivers data without a retransmission",
                () -> {
                    long before = counters(sites.a).required("TcpRetransSegs").asLong();
                    awaitProgress();
                    JsonNode sender = counters(sites.a);
                    long retransmitted = sender.required("TcpRetransSegs").asLong();
                    lost.set(retransmitted - sender.required("TcpExtTCPDSACKRecvSegs").asLong());
                    return retransmitted == before || lost.get() == 0;
                });
        return lost.get();
    }

    private static JsonNode counters(WarrenNode node) {
        String json = node.inContainer(CONTAINER, "nstat", "-aszj", "Tcp*").orFail().out();
        return JsonMapper.shared().readTree(json).required("kernel");
    }

    private static Running start(WarrenNode node, String command) {
        Machine machine = node.machine();
        return machine.start(
                machine.file("/run/traffic-" + System.nanoTime()),
                ("ip netns exec " + CONTAINER + " " + command).split(" ", -1));
    }
}
