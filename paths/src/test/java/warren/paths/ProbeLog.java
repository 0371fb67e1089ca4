// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntPredicate;
import warren.cluster.probe.Probe;

/// Collects the probes that are sent through [#requests], and answers those that a test chooses.
final class ProbeLog {
    private record Sent(Peer peer, int length, long counter) {}

    private final Queue<Sent> pending = new ArrayDeque<>();
    private long counter;
    private int answered;

    final PathRequests requests =
            new PathRequests(
                    (peer, _, _, length) -> {
                        pending.add(new Sent(peer, length, counter));
                        return counter++;
                    },
                    new NoEchoes());

    /// Answers the pending probes whose length passes, and loses the others.
    void answer(IntPredicate passes, PathTime now) {
        while (!pending.isEmpty()) {
            Sent sent = pending.remove();
            if (passes.test(sent.length)) {
                answered++;
                boolean _ =
                        requests.probeAnswered(
                                sent.peer, new Probe(sent.length, sent.counter, null), now);
            }
        }
    }

    long sent() {
        return counter;
    }

    int answered() {
        return answered;
    }
}
