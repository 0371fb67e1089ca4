// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// What gossip tells path discovery in a small cluster. Each node pings every other node every
/// second or two through the tunnel. A member is alive while it answers, directly or through a
/// third node.
final class SimulatedGossip {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long SUSPECT_NANOS = 4 * SECOND;

    /// The record of an unreachable member still arrives this often, by a rejoin over TCP.
    private static final long REJOIN_NANOS = 15 * SECOND;

    private static final int PING_SIZE = 160;

    private record Pair(SimulatedPaths from, SimulatedPaths to) {}

    private record Known(PeerEndpoints record, long sinceNanos) {}

    private final SimulatedInternet internet;
    private final Map<Pair, Long> answeredNanos = new HashMap<>();
    private final Map<Pair, Known> records = new HashMap<>();

    private SimulatedGossip(SimulatedInternet internet) {
        this.internet = internet;
    }

    /// Runs gossip among the nodes that exist now.
    static void start(SimulatedInternet internet) {
        SimulatedGossip gossip = new SimulatedGossip(internet);
        for (SimulatedPaths node : internet.nodes()) {
            node.useGossip(gossip);
            internet.nodes().stream()
                    .filter(it -> it != node)
                    .forEach(it -> gossip.ping(new Pair(node, it)));
        }
    }

    private void ping(Pair pair) {
        pair.from.tunnel(
                pair.to.id(),
                PING_SIZE,
                to ->
                        to.tunnel(
                                pair.from.id(),
                                PING_SIZE,
                                _ -> answeredNanos.put(pair, internet.nowNanos())));
        internet.at(internet.nowNanos() + SECOND + internet.jitter(SECOND), () -> ping(pair));
    }

    private boolean answers(SimulatedPaths from, SimulatedPaths to) {
        return internet.nowNanos() - answeredNanos.getOrDefault(new Pair(from, to), 0L)
                < SUSPECT_NANOS;
    }

    /// What `node` knows of `member`.
    PeerEndpoints view(SimulatedPaths node, SimulatedPaths member) {
        boolean alive =
                answers(node, member)
                        || internet.nodes().stream()
                                .anyMatch(it -> answers(node, it) && answers(it, member));
        Pair pair = new Pair(node, member);
        if (alive || internet.nowNanos() - records.get(pair).sinceNanos >= REJOIN_NANOS) {
            records.put(pair, new Known(member.reach(), internet.nowNanos()));
        }
        return alive ? member.reach() : suspected(records.get(pair).record);
    }

    static PeerEndpoints suspected(PeerEndpoints it) {
        return new PeerEndpoints(
                it.id(), false, it.direct(), List.of(), null, it.relays(), it.entryPoint());
    }
}
