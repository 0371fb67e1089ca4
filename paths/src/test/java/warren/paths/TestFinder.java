// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;

/// A [PathFinder] without sockets or keys, for tests of what the agent does with its results.
public final class TestFinder {
    private record SentProbe(Peer peer, Endpoint to, long counter) {}

    private final Queue<SentProbe> probes = new ArrayDeque<>();
    private final Queue<Long> echoes = new ArrayDeque<>();
    private long counter;
    private final PathFinder finder =
            new PathFinder(
                    (peer, to, _, _) -> {
                        probes.add(new SentProbe(peer, to, counter));
                        return counter++;
                    },
                    new EchoOutbox() {
                        @Override
                        public long echo(NodeId peer, int size, boolean toAgent) {
                            return noteEcho();
                        }

                        @Override
                        public long ping(IpAddress to, int size) {
                            return noteEcho();
                        }
                    },
                    _ -> {},
                    Times.ZERO);

    private long noteEcho() {
        echoes.add(counter);
        return counter++;
    }

    public void updateTopology(Topology topology, long nowNanos) {
        finder.updateTopology(topology, new PathTime(nowNanos));
    }

    public void observe(Map<NodeId, PeerState> states, Instant wallTime, long nowNanos) {
        finder.observe(states, wallTime, new PathTime(nowNanos));
    }

    /// Runs the finder, and answers all its echo requests and some of its probes.
    ///
    /// @param seen the source that the peer reports
    public void run(Predicate<Endpoint> answers, Endpoint seen, long nowNanos) {
        PathTime now = new PathTime(nowNanos);
        finder.run(now);
        while (!echoes.isEmpty()) {
            finder.echoed(echoes.remove(), List.of(IpAddress.parse("fd00::2")), now);
        }
        while (!probes.isEmpty()) {
            SentProbe sent = probes.remove();
            if (answers.test(sent.to)) {
                finder.answered(sent.peer, new Probe(0, sent.counter, seen), sent.to, now);
            }
        }
    }

    public void probeAnswered(NodeId peer, Endpoint at, long nowNanos) {
        finder.peer(peer).path().answered(at, new PathTime(nowNanos));
    }

    public Contact contact(NodeId peer) {
        return finder.peer(peer).path().activity().contact();
    }

    public PathSnapshot snapshot() {
        return finder.snapshot();
    }
}
