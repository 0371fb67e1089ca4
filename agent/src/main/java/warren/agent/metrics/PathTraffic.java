// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import warren.agent.diagnostics.PeerSummary;
import warren.agent.kernel.ByteCounts;

/// Sums WireGuard traffic by path kind. Each peer's increase since the last update counts for its
/// current path, so that no total falls when a peer leaves or changes paths. Not thread-safe.
public final class PathTraffic {
    private final Map<String, ByteCounts> totals =
            new HashMap<>(Map.of("direct", ByteCounts.ZERO, "relayed", ByteCounts.ZERO));
    private Map<String, ByteCounts> previous = Map.of();

    /// The tunnel outlives the agent, so the first reading is only a baseline.
    private boolean hasBaseline;

    public Map<String, ByteCounts> update(List<PeerSummary> peers) {
        Map<String, ByteCounts> current = new HashMap<>();
        for (PeerSummary peer : peers) {
            ByteCounts before = previous.getOrDefault(peer.id(), ByteCounts.ZERO);
            ByteCounts now = Objects.requireNonNullElse(peer.bytes(), before);
            current.put(peer.id(), now);
            if (hasBaseline) {
                String kind = PeerMetrics.pathKind(peer).equals("relayed") ? "relayed" : "direct";
                totals.merge(kind, now.since(before), ByteCounts::plus);
            }
        }
        previous = current;
        hasBaseline |= peers.isEmpty() || peers.stream().anyMatch(peer -> peer.bytes() != null);
        return Map.copyOf(totals);
    }
}
