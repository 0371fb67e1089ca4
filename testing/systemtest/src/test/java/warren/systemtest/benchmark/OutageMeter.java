// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.Running;
import warren.systemtest.Promise;
import warren.systemtest.explore.ScriptedCluster;

/// Measures outages between two containers by the timestamps of 20 pings a second. Unlike those of
/// [SteadyPing], the pings are large, so a path that passes only small packets counts as broken.
final class OutageMeter implements AutoCloseable {
    private static final Pattern REPLY =
            Pattern.compile("\\[([0-9.]+)] [0-9]+ bytes .* icmp_seq=([0-9]+) ttl");

    /// Traffic has recovered once this many consecutive pings are answered.
    private static final int STEADY = 40;

    private record Reply(double time, int number) {}

    private final Running ping;

    /// The index of the last reply that an earlier measurement has covered.
    private int covered;

    /// Returns once traffic is steady.
    OutageMeter(ScriptedCluster cluster, String from, String to) {
        Machine machine = cluster.host(from).machine();
        String command =
                "ip netns exec %s ping -nD -i 0.05 -s 1200 %s".formatted(from, cluster.address(to));
        ping =
                machine.start(
                        machine.file("/run/ping-" + System.nanoTime()), command.split(" ", -1));
        awaitSteady(Await.TIMEOUT);
    }

    /// The outage that these steps cause.
    static double measure(
            Promise promise, ScriptedCluster cluster, String from, String to, String steps) {
        try (OutageMeter meter = new OutageMeter(cluster, from, to)) {
            cluster.perform(steps);
            return meter.outage(promise);
        }
    }

    /// Waits until traffic is steady.
    ///
    /// @return the seconds from the reply before the first interruption to the reply after the last
    ///     one, since the previous measurement
    double outage(Promise promise) {
        List<Reply> replies = awaitSteady(promise.timeout());
        List<Integer> gaps = gaps(replies);
        return gaps.isEmpty()
                ? 0
                : replies.get(gaps.getLast()).time() - replies.get(gaps.getFirst() - 1).time();
    }

    /// Like [#outage], but returns only the longest time without a reply.
    double longestPause(Promise promise) {
        List<Reply> replies = awaitSteady(promise.timeout());
        return gaps(replies).stream()
                .mapToDouble(i -> replies.get(i).time() - replies.get(i - 1).time())
                .max()
                .orElse(0);
    }

    /// The indices of the replies that end an interruption. WireGuard queues packets during a
    /// handshake, so a pause need not lose any.
    private static List<Integer> gaps(List<Reply> replies) {
        return IntStream.range(1, replies.size())
                .filter(i -> isGap(replies.get(i - 1), replies.get(i)))
                .boxed()
                .toList();
    }

    private static boolean isGap(Reply before, Reply after) {
        return after.number() != before.number() + 1 || after.time() - before.time() > 0.5;
    }

    private List<Reply> awaitSteady(Duration timeout) {
        int enough = replies().size() + STEADY;
        Await.until(
                "pings are answered without loss",
                timeout,
                () -> {
                    List<Reply> all = replies();
                    return all.size() >= enough
                            && gaps(all.subList(all.size() - STEADY, all.size())).isEmpty();
                });
        List<Reply> replies = replies();
        List<Reply> fresh = replies.subList(covered, replies.size());
        covered = replies.size() - 1;
        return fresh;
    }

    private List<Reply> replies() {
        return REPLY.matcher(ping.output())
                .results()
                .map(
                        it ->
                                new Reply(
                                        Double.parseDouble(it.group(1)),
                                        Integer.parseInt(it.group(2))))
                .toList();
    }

    @Override
    public void close() {
        ping.signal("KILL");
    }
}
