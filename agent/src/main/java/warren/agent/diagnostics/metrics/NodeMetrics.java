// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import warren.agent.diagnostics.status.AddressTable;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.cluster.node.NodeId;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.control.Membership;
import warren.tunnel.uapi.TunnelCounters;

/// Collects the metrics of a running node, its peers and their traffic.
///
/// @param perPeer whether to add the series of each peer
/// @param fastPathBytes the VXLAN traffic that the fast path carried, bypassing the VXLAN device
public record NodeMetrics(
        NodeCore core,
        StatusReport report,
        boolean perPeer,
        PathTraffic traffic,
        Loop.Work<ByteCounts> fastPathBytes)
        implements Registry.MetricSource {
    private static final Metric GOSSIP_DROPPED_TOTAL =
            Metric.of("warren_gossip_dropped_total", "Dropped gossip datagrams", "reason");
    private static final Metric NODE_INFO =
            Metric.of(
                    "warren_node_info",
                    "This node's identity and WireGuard implementation",
                    "name",
                    "id",
                    "cluster",
                    "tunnel");
    private static final Metric SECRET_EPOCH =
            Metric.of("warren_secret_epoch", "Number of the newest cluster secret");
    private static final Metric CONTAINERS =
            Metric.of("warren_containers", "Containers attached to this node");
    private static final Metric ADDRESSES_OWNED =
            Metric.of("warren_addresses_owned", "IPv4 addresses in this node's blocks");
    private static final Metric ADDRESSES_USED =
            Metric.of("warren_addresses_used", "IPv4 addresses in use on this node");
    private static final Metric NETWORK_ADDRESSES =
            Metric.of("warren_network_addresses", "IPv4 addresses in the default network");
    private static final Metric NETWORK_ADDRESSES_CLAIMED =
            Metric.of(
                    "warren_network_addresses_claimed",
                    "IPv4 addresses of the default network that nodes own");
    private static final Metric RECEIVE_BYTES_TOTAL =
            Metric.of(
                    "warren_receive_bytes_total",
                    "Bytes received: direct, relayed, websocket or vxlan",
                    "path");
    private static final Metric TRANSMIT_BYTES_TOTAL =
            Metric.of(
                    "warren_transmit_bytes_total",
                    "Bytes sent: direct, relayed, websocket or vxlan",
                    "path");
    private static final Metric TUNNEL_HANDSHAKES_TOTAL =
            Metric.of(
                    "warren_tunnel_handshakes_total",
                    "Handshakes that userspace WireGuard accepted");
    private static final Metric TUNNEL_DROPPED_PACKETS_TOTAL =
            Metric.of(
                    "warren_tunnel_dropped_packets_total",
                    "Packets that userspace WireGuard rejected or could not route",
                    "reason");

    @Override
    public void addTo(Scrape scrape) throws IOException {
        AddressReport addresses = new AddressTable(core.map().get()).report(false);
        List<PeerSummary> peers = report.recentPeers();
        addNode(scrape);
        addAddresses(scrape, addresses);
        addTraffic(scrape, peers);
        Map<NodeId, Long> latencies = Map.of();
        try {
            latencies = core.gossip().latencies();
            for (var drop : core.gossip().drops().entrySet()) {
                String reason = drop.getKey().name().toLowerCase(Locale.ROOT);
                scrape.add(GOSSIP_DROPPED_TOTAL, drop.getValue(), reason);
            }
        } catch (IOException _) {
            // The gossip loop has stalled, which `warren_problems` already reports.
        }
        PeerMetrics others = new PeerMetrics(peers, latencies);
        others.addSummary(scrape);
        if (perPeer) {
            others.addEach(scrape);
            new WireguardMetrics(core.host().tunnel().interfaceName(), peers).addTo(scrape);
        }
    }

    private void addNode(Scrape scrape) {
        Membership self = report.membership();
        String tunnel = core.host().tunnel().kind();
        scrape.info(NODE_INFO, self.name(), self.id(), self.cluster(), tunnel);
        scrape.add(SECRET_EPOCH, core.gossip().keyring().newest().number());
        scrape.add(CONTAINERS, core.map().get().local().containers().size());
    }

    private static void addAddresses(Scrape scrape, AddressReport addresses) {
        List<AddressPrefix> own = addresses.owners().getFirst().prefixes();
        scrape.add(ADDRESSES_OWNED, own.stream().mapToLong(AddressPrefix::size).sum());
        scrape.add(
                ADDRESSES_USED,
                own.stream().mapToLong(it -> Objects.requireNonNullElse(it.inUse(), 0L)).sum());
        scrape.add(NETWORK_ADDRESSES, addresses.size());
        scrape.add(NETWORK_ADDRESSES_CLAIMED, addresses.claimed());
    }

    private void addTraffic(Scrape scrape, List<PeerSummary> peers) throws IOException {
        Map<String, ByteCounts> byPath = new HashMap<>(traffic.update(peers));
        ByteCounts vxlan = traffic.updateVxlan(core.host().linkBytes(VxlanInterface.NAME));
        byPath.put("vxlan", vxlan.plus(fastPathBytes.run()));
        byPath.forEach(
                (path, bytes) -> {
                    scrape.add(RECEIVE_BYTES_TOTAL, bytes.received(), path);
                    scrape.add(TRANSMIT_BYTES_TOTAL, bytes.sent(), path);
                });
        TunnelCounters counters = core.host().tunnel().counters();
        if (counters != null) {
            scrape.add(TUNNEL_HANDSHAKES_TOTAL, counters.handshakes());
            scrape.addAll(TUNNEL_DROPPED_PACKETS_TOTAL, counters.drops());
        }
    }
}
