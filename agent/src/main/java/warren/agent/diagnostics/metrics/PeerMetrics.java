// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.metrics.Metric;
import warren.agent.metrics.Scrape;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// The metrics about other nodes.
///
/// @param latencies round-trip times in nanoseconds
record PeerMetrics(List<PeerSummary> peers, Map<NodeId, Long> latencies) {
    void addSummary(Scrape scrape) {
        scrape.add(Metric.WARREN_MEMBERS, 1, "alive");
        for (String state : List.of("suspect", "dead", "left")) {
            scrape.add(Metric.WARREN_MEMBERS, 0, state);
        }
        for (String kind : List.of("direct", "relayed", "websocket", "vxlan", "none")) {
            scrape.add(Metric.WARREN_PATHS, 0, kind);
        }
        peers.stream()
                .collect(Collectors.groupingBy(PeerSummary::state, Collectors.counting()))
                .forEach((state, count) -> scrape.add(Metric.WARREN_MEMBERS, count, state));
        peers.stream()
                .filter(peer -> peer.member().state() != MemberState.LEFT)
                .collect(Collectors.groupingBy(PeerMetrics::usablePath, Collectors.counting()))
                .forEach((kind, count) -> scrape.add(Metric.WARREN_PATHS, count, kind));
        List<Double> sorted = latencies.values().stream().map(it -> it / 1e9).sorted().toList();
        if (!sorted.isEmpty()) {
            double median =
                    (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
            scrape.add(Metric.WARREN_LATENCY_MEDIAN_SECONDS, median);
            scrape.add(Metric.WARREN_LATENCY_MAX_SECONDS, sorted.getLast());
        }
    }

    /// Adds the series with a peer's name and ID.
    void addEach(Scrape scrape) {
        for (PeerSummary peer : peers) {
            NodeId id = peer.member().id();
            Long nanos = latencies.get(id);
            if (nanos != null) {
                double seconds = nanos / 1e9;
                scrape.add(Metric.WARREN_PEER_LATENCY_SECONDS, seconds, peer.name(), id.toString());
            }
        }
        scrape.defer(Metric.WARREN_PEER_INFO, this::info);
    }

    private Map<Labels, Double> info() {
        Map<Labels, Double> series = LinkedHashMap.newLinkedHashMap(peers.size());
        for (PeerSummary peer : peers) {
            String id = peer.member().id().toString();
            List<String> values = List.of(peer.name(), id, peer.state(), usablePath(peer));
            series.put(Labels.of(Metric.WARREN_PEER_INFO.labels, values), 1.0);
        }
        return series;
    }

    /// A dead peer's last handshake stays recent for minutes.
    private static String usablePath(PeerSummary peer) {
        return peer.member().state() == MemberState.DEAD ? "none" : peer.pathKind();
    }
}
