// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps sending forbidden datagrams, also during the steps, because a leak may last only a moment.
/// Reports those that arrived, and any plaintext.
final class LeakJudge implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final Testbed testbed;
    private volatile Set<Flow> forbidden = Set.of();
    private volatile boolean closed;
    private List<String> vxlanNodes = List.of();

    LeakJudge(Testbed testbed) {
        this.testbed = testbed;
        Thread.startVirtualThread(this::send);
    }

    private void send() {
        while (!closed) {
            forbidden.forEach(
                    flow ->
                            testbed.application(flow.from())
                                    .sendDatagram(testbed.application(flow.to())));
            Pause.of(INTERVAL);
        }
    }

    /// While a step runs, only what is forbidden both before and after it counts as a leak.
    void expect(World before, World after) {
        Set<Flow> both = new HashSet<>(new Policy(before).forbidden());
        both.retainAll(new Policy(after).forbidden());
        boolean relaxed = !both.containsAll(forbidden);
        forbidden = both;
        if (relaxed) {
            Pause.of(Duration.ofSeconds(1)); // for the datagrams in flight
        }
        List<String> trusting =
                Stream.of(before, after)
                        .flatMap(it -> new Policy(it).vxlanNodes().stream())
                        .distinct()
                        .toList();
        if (!trusting.equals(vxlanNodes)) {
            vxlanNodes = trusting;
            Wiretap.allowVxlan(testbed.internet(), trusting.stream().map(testbed::site).toList());
        }
    }

    /// The leaks since the last call.
    List<Violation> verdict(World world) {
        List<Violation> violations = new ArrayList<>();
        for (Workload target : world.workloads()) {
            for (String source : testbed.application(target).takeSenders()) {
                violations.add(
                        new Violation(
                                Violation.Rule.FORBIDDEN,
                                "udp",
                                source + " reached " + target.name()));
            }
        }
        for (Site site : testbed.sites()) {
            String node = site.machine().name();
            long packets = Wiretap.takeCount(site);
            if (packets > 0 && !new Policy(world).mayLeakPlaintext(node)) {
                violations.add(
                        new Violation(
                                Violation.Rule.PLAINTEXT,
                                node + " sent " + packets + " unencrypted packets"));
            }
        }
        return violations;
    }

    @Override
    public void close() {
        closed = true;
    }
}
