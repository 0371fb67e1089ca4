// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.metrics;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import warren.agent.container.Container;
import warren.agent.device.Device;
import warren.agent.device.DeviceSessions;
import warren.agent.diagnostics.status.AddressTable;
import warren.agent.diagnostics.status.HealthAssessor;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.kernel.ByteCounts;
import warren.agent.kernel.VxlanDevice;
import warren.agent.map.LiveMap;
import warren.agent.member.GossipLoop;
import warren.agent.metrics.Metric;
import warren.agent.metrics.Scrape;
import warren.agent.names.Names;
import warren.cluster.node.NodeId;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.control.KeyStatus;
import warren.control.Membership;
import warren.tunnel.uapi.TunnelCounters;

/// Collects the metrics of a running node, one scrape at a time. Thread-safe.
///
/// @param perPeer whether to add the series of each peer and device
/// @param fastPathBytes the VXLAN traffic that bypassed its device
public record NodeMetrics(
        Host host,
        LiveMap map,
        GossipLoop gossip,
        StatusReport report,
        HealthAssessor health,
        Names names,
        Supplier<KeyStatus> key,
        boolean perPeer,
        PathTraffic traffic,
        Loop.Work<ByteCounts> fastPathBytes,
        DeviceSessions sessions,
        PacketFilter filter) {
    public synchronized Scrape scrape() throws IOException {
        Scrape scrape = new Scrape(true, health.assessWithoutWaiting().findings());
        AddressReport addresses = new AddressTable(map.get()).report(false);
        List<PeerSummary> peers = report.recentPeers();
        addNode(scrape);
        addRefused(scrape);
        addAddresses(scrape, addresses);
        addTraffic(scrape, peers);
        Map<NodeId, Long> latencies = Map.of();
        try {
            latencies = gossip.latencies();
            for (var drop : gossip.drops().entrySet()) {
                String reason = drop.getKey().name().toLowerCase(Locale.ROOT);
                scrape.add(Metric.WARREN_GOSSIP_DROPPED_TOTAL, drop.getValue(), reason);
            }
        } catch (IOException _) {
            // The problems include a stalled gossip loop.
        }
        PeerMetrics others = new PeerMetrics(peers, latencies);
        others.addSummary(scrape);
        if (perPeer) {
            others.addEach(scrape);
            map.get().local().devices().forEach(device -> addDevice(scrape, device));
            new WireguardMetrics(host.tunnel().interfaceName(), peers).addTo(scrape);
        }
        return scrape;
    }

    private void addNode(Scrape scrape) {
        Membership self = report.membership();
        KeyStatus key = this.key.get();
        String tunnel = host.tunnel().kind();
        scrape.info(Metric.WARREN_NODE_INFO, self.name(), self.id(), self.cluster(), tunnel);
        scrape.info(Metric.WIREGUARD_DEVICE_INFO, host.tunnel().interfaceName(), key.publicKey());
        scrape.add(Metric.WARREN_KEY_AGE_SECONDS, key.ageSeconds());
        scrape.add(Metric.WARREN_SECRET_EPOCH, gossip.keyring().newest().number());
        scrape.add(Metric.WARREN_CONTAINERS, map.get().local().containers().size());
        scrape.add(Metric.WARREN_DEVICES, map.get().local().devices().size());
        scrape.addAll(Metric.WARREN_DNS_QUERIES_TOTAL, names.queries());
    }

    private void addRefused(Scrape scrape) {
        List<Container> all =
                map.get().local().containers().stream().filter(it -> it.rule() != null).toList();
        Map<String, Long> refused =
                filter.refused(all.stream().map(Container::hostInterface).toList());
        for (Container container : all) {
            Long packets = refused.get(container.hostInterface());
            if (packets != null && !container.isUnnamed()) {
                scrape.add(
                        Metric.WARREN_REFUSED_PACKETS_TOTAL,
                        packets,
                        container.title(),
                        container.address().toString());
            }
        }
    }

    private void addDevice(Scrape scrape, Device device) {
        String name = device.name();
        DeviceSessions.Session session = sessions.of(device);
        Instant handshake = Objects.requireNonNullElse(session.handshake(), Instant.EPOCH);
        scrape.info(Metric.WARREN_DEVICE_INFO, name, device.address().toString(), device.network());
        scrape.add(Metric.WARREN_DEVICE_RECEIVE_BYTES_TOTAL, session.rxBytes(), name);
        scrape.add(Metric.WARREN_DEVICE_TRANSMIT_BYTES_TOTAL, session.txBytes(), name);
        scrape.add(Metric.WARREN_DEVICE_LAST_HANDSHAKE_SECONDS, handshake.getEpochSecond(), name);
        if (device.expires() != null) {
            scrape.add(
                    Metric.WARREN_DEVICE_EXPIRY_SECONDS, device.expires().getEpochSecond(), name);
        }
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
        byPath.put(
                "vxlan",
                traffic.updateVxlan(host.linkBytes(VxlanDevice.NAME)).plus(fastPathBytes.run()));
        byPath.forEach(
                (path, bytes) -> {
                    scrape.add(Metric.WARREN_RECEIVE_BYTES_TOTAL, bytes.received(), path);
                    scrape.add(Metric.WARREN_TRANSMIT_BYTES_TOTAL, bytes.sent(), path);
                });
        TunnelCounters counters = host.tunnel().counters();
        if (counters != null) {
            scrape.add(Metric.WARREN_TUNNEL_HANDSHAKES_TOTAL, counters.handshakes());
            scrape.addAll(Metric.WARREN_TUNNEL_DROPPED_PACKETS_TOTAL, counters.drops());
        }
    }
}
