// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.agent.kernel.ByteCounts;
import warren.control.PeerStatus;

/// Sums WireGuard traffic by path kind. Each peer's increase since the last update counts for its
/// current path, so that no total falls when a peer leaves or changes paths. Not thread-safe.
public final class PathTraffic {
    private final Map<String, ByteCounts> totals =
            new HashMap<>(Map.of("direct", ByteCounts.ZERO, "relayed", ByteCounts.ZERO));
    private Map<String, ByteCounts> previous = Map.of();

    /// The tunnel outlives the agent, so the first reading is only a baseline.
    private boolean hasBaseline;

    public Map<String, ByteCounts> update(List<PeerStatus> peers) {
        Map<String, ByteCounts> current = new HashMap<>();
        for (PeerStatus peer : peers) {
            ByteCounts before = previous.getOrDefault(peer.id(), ByteCounts.ZERO);
            ByteCounts now =
                    PeerMetrics.hasCounters(peer)
                            ? new ByteCounts(peer.rxBytes(), peer.txBytes())
                            : before;
            current.put(peer.id(), now);
            if (hasBaseline) {
                String kind = PeerMetrics.pathKind(peer).equals("relayed") ? "relayed" : "direct";
                totals.merge(kind, now.since(before), ByteCounts::plus);
            }
        }
        previous = current;
        hasBaseline |= peers.isEmpty() || peers.stream().anyMatch(PeerMetrics::hasCounters);
        return Map.copyOf(totals);
    }
}
