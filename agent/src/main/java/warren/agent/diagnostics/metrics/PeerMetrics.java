// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// The metrics about other nodes.
///
/// @param latencies round-trip times in nanoseconds
record PeerMetrics(List<PeerSummary> peers, Map<NodeId, Long> latencies) {
    private static final Metric MEMBERS =
            Metric.of(
                    "warren_members",
                    "Members, including this node: alive, suspect, dead, expiring or left",
                    "state");
    private static final Metric PATHS =
            Metric.of(
                    "warren_paths",
                    "Peers by path: direct, relayed, websocket, vxlan or none",
                    "kind");
    private static final Metric LATENCY_MEDIAN_SECONDS =
            Metric.of(
                    "warren_latency_median_seconds", "Median round-trip time to the probed peers");
    private static final Metric LATENCY_MAX_SECONDS =
            Metric.of("warren_latency_max_seconds", "Longest round-trip time to a probed peer");
    private static final Metric PEER_LATENCY_SECONDS =
            Metric.of(
                    "warren_peer_latency_seconds",
                    "Last round-trip time to the peer",
                    "name",
                    "id");
    private static final Metric PEER_INFO =
            Metric.of(
                    "warren_peer_info", "The peer's state and path", "name", "id", "state", "path");

    void addSummary(Scrape scrape) {
        scrape.add(MEMBERS, 1, "alive");
        for (String state : List.of("suspect", "dead", "expiring", "left")) {
            scrape.add(MEMBERS, 0, state);
        }
        for (String kind : List.of("direct", "relayed", "websocket", "vxlan", "none")) {
            scrape.add(PATHS, 0, kind);
        }
        peers.stream()
                .collect(Collectors.groupingBy(PeerMetrics::state, Collectors.counting()))
                .forEach((state, count) -> scrape.add(MEMBERS, count, state));
        peers.stream()
                .filter(peer -> peer.member().state() != MemberState.LEFT)
                .collect(Collectors.groupingBy(PeerMetrics::usablePath, Collectors.counting()))
                .forEach((kind, count) -> scrape.add(PATHS, count, kind));
        List<Double> sorted = latencies.values().stream().map(it -> it / 1e9).sorted().toList();
        if (!sorted.isEmpty()) {
            double median =
                    (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
            scrape.add(LATENCY_MEDIAN_SECONDS, median);
            scrape.add(LATENCY_MAX_SECONDS, sorted.getLast());
        }
    }

    /// Adds the series with a peer's name and ID.
    void addEach(Scrape scrape) {
        for (PeerSummary peer : peers) {
            NodeId id = peer.member().id();
            Long nanos = latencies.get(id);
            if (nanos != null) {
                double seconds = nanos / 1e9;
                scrape.add(PEER_LATENCY_SECONDS, seconds, peer.name(), id.toString());
            }
        }
        scrape.defer(PEER_INFO, this::info);
    }

    private Map<Labels, Double> info() {
        Map<Labels, Double> series = LinkedHashMap.newLinkedHashMap(peers.size());
        for (PeerSummary peer : peers) {
            String id = peer.member().id().toString();
            List<String> values = List.of(peer.name(), id, state(peer), usablePath(peer));
            series.put(Labels.of(PEER_INFO.labels(), values), 1.0);
        }
        return series;
    }

    /// A dead ephemeral peer has a state of its own, so that alerts on dead members ignore it.
    private static String state(PeerSummary peer) {
        Member member = peer.member();
        return member.state() == MemberState.DEAD && member.record().isEphemeral()
                ? "expiring"
                : peer.state();
    }

    /// Reports no path for a dead peer, although its last handshake stays recent for minutes.
    private static String usablePath(PeerSummary peer) {
        return peer.member().state() == MemberState.DEAD ? "none" : peer.pathKind().label();
    }
}
