// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import warren.agent.diagnostics.AddressTable;
import warren.agent.diagnostics.PeerSummary;
import warren.agent.kernel.ByteCounts;
import warren.agent.kernel.VxlanDevice;
import warren.agent.metrics.Metric;
import warren.agent.metrics.PathTraffic;
import warren.agent.metrics.PeerMetrics;
import warren.agent.metrics.Scrape;
import warren.agent.metrics.WireguardMetrics;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.control.KeyStatus;
import warren.control.Membership;
import warren.tunnel.uapi.TunnelCounters;

/// Collects metrics from the parts of a node, one scrape at a time. Thread-safe.
final class NodeMetrics {
    private final NodeParts parts;
    private final PathTraffic traffic = new PathTraffic();

    NodeMetrics(NodeParts parts) {
        this.parts = parts;
    }

    synchronized Scrape scrape() throws IOException {
        Scrape scrape =
                new Scrape(true, parts.diagnostics.health().assessWithoutWaiting().findings());
        AddressReport addresses =
                AddressTable.ofThisNode(
                        parts.node.cluster(), parts.gossip.view(), parts.reconciler.addressUse());
        List<PeerSummary> peers = parts.report.recentPeers();
        addNode(scrape);
        addAddresses(scrape, addresses);
        addTraffic(scrape, peers);
        Map<String, Double> latencies = new HashMap<>();
        try {
            parts.gossip
                    .latencies()
                    .forEach((id, nanos) -> latencies.put(id.toString(), nanos / 1e9));
            parts.gossip
                    .drops()
                    .forEach(
                            (reason, count) ->
                                    scrape.add(
                                            Metric.WARREN_GOSSIP_DROPPED_TOTAL,
                                            count,
                                            reason.name().toLowerCase(Locale.ROOT)));
        } catch (IOException _) {
            // The problems include a stalled gossip loop.
        }
        PeerMetrics others = new PeerMetrics(peers, latencies);
        others.addSummary(scrape);
        if (parts.config.services().metricsPerPeer()) {
            others.addEach(scrape);
            new WireguardMetrics(
                            parts.host.tunnel().interfaceName(),
                            parts.gossip.view().members(),
                            parts.reconciler.recentPeers())
                    .addTo(scrape);
        }
        return scrape;
    }

    private void addNode(Scrape scrape) {
        Membership self = parts.report.membership();
        KeyStatus key = parts.keyRotation.status();
        scrape.info(
                Metric.WARREN_NODE_INFO,
                self.name(),
                self.id(),
                self.cluster(),
                parts.host.tunnel().kind());
        scrape.info(
                Metric.WIREGUARD_DEVICE_INFO, parts.host.tunnel().interfaceName(), key.publicKey());
        scrape.add(Metric.WARREN_KEY_AGE_SECONDS, key.ageSeconds());
        scrape.add(Metric.WARREN_SECRET_EPOCH, parts.gossip.keyring().newest().number());
        scrape.add(Metric.WARREN_CONTAINERS, parts.reconciler.attached().size());
        parts.names
                .queries()
                .forEach(
                        (result, count) ->
                                scrape.add(Metric.WARREN_DNS_QUERIES_TOTAL, count, result));
    }

    private static void addAddresses(Scrape scrape, AddressReport addresses) {
        List<AddressPrefix> own = addresses.owners().getFirst().prefixes();
        scrape.add(
                Metric.WARREN_ADDRESSES_OWNED, own.stream().mapToLong(AddressPrefix::size).sum());
        scrape.add(
                Metric.WARREN_ADDRESSES_USED,
                own.stream().mapToLong(it -> Objects.requireNonNullElse(it.inUse(), 0L)).sum());
        scrape.add(Metric.WARREN_NETWORK_ADDRESSES, addresses.size());
        scrape.add(Metric.WARREN_NETWORK_ADDRESSES_CLAIMED, addresses.claimed());
    }

    private void addTraffic(Scrape scrape, List<PeerSummary> peers) throws IOException {
        Map<String, ByteCounts> byPath = new HashMap<>(traffic.update(peers));
        byPath.put("vxlan", parts.host.linkBytes(VxlanDevice.NAME));
        byPath.forEach(
                (path, bytes) -> {
                    scrape.add(Metric.WARREN_RECEIVE_BYTES_TOTAL, bytes.received(), path);
                    scrape.add(Metric.WARREN_TRANSMIT_BYTES_TOTAL, bytes.sent(), path);
                });
        TunnelCounters counters = parts.host.tunnel().counters();
        if (counters != null) {
            scrape.add(Metric.WARREN_TUNNEL_HANDSHAKES_TOTAL, counters.handshakes());
            counters.drops()
                    .forEach(
                            (reason, count) ->
                                    scrape.add(
                                            Metric.WARREN_TUNNEL_DROPPED_PACKETS_TOTAL,
                                            count,
                                            reason));
        }
    }
}
