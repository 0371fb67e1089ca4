// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import warren.control.AddressOwner;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.control.PeerStatus;

/// The metrics about other nodes.
///
/// @param latencies round-trip times in seconds, by node ID
public record PeerMetrics(List<PeerStatus> peers, Map<String, Double> latencies) {
    public void addSummary(Scrape scrape) {
        scrape.add(Metric.WARREN_MEMBERS, 1, "alive");
        for (String state : List.of("suspect", "dead", "left")) {
            scrape.add(Metric.WARREN_MEMBERS, 0, state);
        }
        for (String kind : List.of("direct", "relayed", "vxlan", "none")) {
            scrape.add(Metric.WARREN_PATHS, 0, kind);
        }
        for (PeerStatus peer : peers) {
            scrape.add(Metric.WARREN_MEMBERS, 1, peer.state());
            if (!peer.state().equals("left")) {
                scrape.add(Metric.WARREN_PATHS, 1, pathKind(peer));
            }
        }
        List<Double> sorted = latencies.values().stream().sorted().toList();
        if (!sorted.isEmpty()) {
            double median =
                    (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
            scrape.add(Metric.WARREN_LATENCY_MEDIAN_SECONDS, median);
            scrape.add(Metric.WARREN_LATENCY_MAX_SECONDS, sorted.getLast());
        }
    }

    public void addEach(Scrape scrape, String device, AddressReport addresses, Instant now) {
        Map<String, List<AddressPrefix>> prefixes = new HashMap<>();
        for (AddressOwner owner : addresses.owners()) {
            prefixes.put(owner.id(), owner.prefixes());
        }
        for (PeerStatus peer : peers) {
            scrape.info(
                    Metric.WARREN_PEER_INFO, peer.name(), peer.id(), peer.state(), pathKind(peer));
            Double latency = latencies.get(peer.id());
            if (latency != null) {
                scrape.add(Metric.WARREN_PEER_LATENCY_SECONDS, latency, peer.name(), peer.id());
            }
            List<AddressPrefix> owned = prefixes.get(peer.id());
            if (owned != null) {
                addWireguard(scrape, device, peer, owned, now);
            }
        }
    }

    private static void addWireguard(
            Scrape scrape, String device, PeerStatus peer, List<AddressPrefix> owned, Instant now) {
        String key = peer.publicKey();
        scrape.info(
                Metric.WIREGUARD_PEER_INFO,
                device,
                key,
                Objects.requireNonNullElse(peer.endpoint(), ""),
                peer.name());
        Metric allowed = Metric.WIREGUARD_PEER_ALLOWED_IPS_INFO;
        scrape.info(allowed, device, key, peer.address() + "/128", "IPv6");
        for (AddressPrefix prefix : owned) {
            scrape.info(allowed, device, key, prefix.ipv4(), "IPv4");
            scrape.info(allowed, device, key, prefix.ipv6(), "IPv6");
        }
        Long age = peer.lastHandshakeSeconds();
        scrape.add(
                Metric.WIREGUARD_PEER_LAST_HANDSHAKE_SECONDS,
                age == null ? 0 : now.getEpochSecond() - age,
                device,
                key);
        if (hasCounters(peer)) {
            scrape.add(Metric.WIREGUARD_PEER_RECEIVE_BYTES_TOTAL, peer.rxBytes(), device, key);
            scrape.add(Metric.WIREGUARD_PEER_TRANSMIT_BYTES_TOTAL, peer.txBytes(), device, key);
        }
    }

    /// False while the tunnel does not answer: its zeros would look like a counter reset.
    static boolean hasCounters(PeerStatus peer) {
        return peer.endpoint() != null || peer.rxBytes() > 0 || peer.txBytes() > 0;
    }

    static String pathKind(PeerStatus peer) {
        return peer.path().startsWith("relayed") ? "relayed" : peer.path();
    }
}
