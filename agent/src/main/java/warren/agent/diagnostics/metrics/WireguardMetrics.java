// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.net.IpPrefix;
import warren.net.PeerState;

/// The `wireguard_peer_*` series. With 1000 peers, most of their cost would be the Prometheus
/// client's validation and sorting of labels, so each peer's labels are built once, in sorted
/// order.
final class WireguardMetrics {
    private static final Metric PEER_INFO =
            perPeer("wireguard_peer_info", "The peer's endpoint and name", "endpoint", "name");
    private static final Metric PEER_ALLOWED_IPS_INFO =
            perPeer(
                    "wireguard_peer_allowed_ips_info",
                    "A prefix routed to the peer",
                    "allowed_ips",
                    "family");
    private static final Metric PEER_RECEIVE_BYTES_TOTAL =
            perPeer("wireguard_peer_receive_bytes_total", "WireGuard bytes received from the peer");
    private static final Metric PEER_TRANSMIT_BYTES_TOTAL =
            perPeer("wireguard_peer_transmit_bytes_total", "WireGuard bytes sent to the peer");
    private static final Metric PEER_LAST_HANDSHAKE_SECONDS =
            perPeer(
                    "wireguard_peer_last_handshake_seconds",
                    "Unix time of the last handshake, or 0");

    private static final Labels IPV4 = Labels.of("family", "IPv4");
    private static final Labels IPV6 = Labels.of("family", "IPv6");

    private record Peer(Labels labels, String name, PeerState state) {}

    private final List<Peer> peers = new ArrayList<>();

    WireguardMetrics(String device, List<PeerSummary> all) {
        Labels common = Labels.of("device", device);
        for (PeerSummary peer : all) {
            PeerState state = peer.contact().state();
            if (state != null && peer.member().state().isListed()) {
                Labels key = Labels.of("public_key", state.publicKey().toBase64());
                peers.add(new Peer(common.merge(key), peer.name(), state));
            }
        }
        peers.sort(Comparator.comparing(it -> it.labels.getValue(1)));
    }

    /// Declares a metric whose first labels identify the peer.
    private static Metric perPeer(String name, String help, String... moreLabels) {
        List<String> labels = new ArrayList<>(List.of("device", "public_key"));
        labels.addAll(List.of(moreLabels));
        return new Metric(name, help, List.copyOf(labels));
    }

    void addTo(Scrape scrape) {
        scrape.defer(PEER_INFO, this::info);
        scrape.defer(PEER_ALLOWED_IPS_INFO, this::allowedIps);
        scrape.defer(PEER_RECEIVE_BYTES_TOTAL, () -> values(PeerState::rxBytes));
        scrape.defer(PEER_TRANSMIT_BYTES_TOTAL, () -> values(PeerState::txBytes));
        scrape.defer(PEER_LAST_HANDSHAKE_SECONDS, () -> values(WireguardMetrics::lastHandshake));
    }

    private static long lastHandshake(PeerState state) {
        return Objects.requireNonNullElse(state.lastHandshake(), Instant.EPOCH).getEpochSecond();
    }

    private Map<Labels, Double> values(Function<PeerState, Long> value) {
        Map<Labels, Double> series = LinkedHashMap.newLinkedHashMap(peers.size());
        peers.forEach(peer -> series.put(peer.labels, value.apply(peer.state).doubleValue()));
        return series;
    }

    private Map<Labels, Double> info() {
        Map<Labels, Double> series = LinkedHashMap.newLinkedHashMap(peers.size());
        for (Peer peer : peers) {
            String endpoint = Objects.toString(peer.state.endpoint(), "");
            series.put(peer.labels.merge(Labels.of("endpoint", endpoint, "name", peer.name)), 1.0);
        }
        return series;
    }

    private Map<Labels, Double> allowedIps() {
        Map<Labels, Double> series = LinkedHashMap.newLinkedHashMap(peers.size());
        for (Peer peer : peers) {
            for (IpPrefix prefix : peer.state.allowedIps()) {
                series.put(
                        Labels.of("allowed_ips", prefix.toString())
                                .merge(prefix.address().isV4() ? IPV4 : IPV6)
                                .merge(peer.labels),
                        1.0);
            }
        }
        return series;
    }
}
