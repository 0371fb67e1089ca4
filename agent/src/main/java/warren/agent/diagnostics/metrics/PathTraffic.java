// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.machine.kernel.ByteCounts;
import warren.cluster.node.NodeId;
import warren.net.PeerState;

/// Sums traffic by path kind. Each peer's increase since the last update counts for its
/// current path, so that no total falls when a peer leaves or changes paths. Not thread-safe.
public final class PathTraffic {
    private final Map<String, ByteCounts> totals =
            new HashMap<>(
                    Map.of(
                            "direct", ByteCounts.ZERO,
                            "relayed", ByteCounts.ZERO,
                            "websocket", ByteCounts.ZERO));
    private Map<NodeId, ByteCounts> previous = Map.of();

    /// The tunnel outlives the agent, so the first reading is only a baseline.
    private boolean hasBaseline;

    private ByteCounts vxlan = ByteCounts.ZERO;
    private @Nullable ByteCounts previousVxlan;

    /// The VXLAN device's traffic since the first reading. This total is added to the fast path's
    /// counters, so like them it must start at zero when the agent restarts.
    public ByteCounts updateVxlan(ByteCounts device) {
        if (previousVxlan != null) {
            vxlan = vxlan.plus(device.since(previousVxlan));
        }
        previousVxlan = device;
        return vxlan;
    }

    public Map<String, ByteCounts> update(List<PeerSummary> peers) {
        Map<NodeId, ByteCounts> current = new HashMap<>();
        for (PeerSummary peer : peers) {
            NodeId id = peer.member().id();
            PeerState state = peer.contact().state();
            ByteCounts before = previous.getOrDefault(id, ByteCounts.ZERO);
            // While the tunnel does not list the peer, zeros would look like a counter reset.
            ByteCounts now =
                    state == null ? before : new ByteCounts(state.rxBytes(), state.txBytes());
            current.put(id, now);
            if (hasBaseline) {
                String kind =
                        peer.path() != null && peer.path().isIndirect()
                                ? peer.pathKind().label()
                                : "direct";
                totals.merge(kind, now.since(before), ByteCounts::plus);
            }
        }
        previous = current;
        hasBaseline |=
                peers.isEmpty() || peers.stream().anyMatch(it -> it.contact().state() != null);
        return Map.copyOf(totals);
    }
}
