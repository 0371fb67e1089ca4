// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import java.util.List;
import java.util.Locale;

/// Every metric. Names and labels are part of the API. The suffix determines the type.
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
public enum Metric {
    WARREN_BUILD_INFO("The agent's release", "version"),
    WARREN_JOINED("1 if this host runs as a cluster member, otherwise 0"),
    WARREN_PROBLEMS("Current problems", "code"),
    WARREN_NODE_INFO(
            "This node's identity and WireGuard implementation", "name", "id", "cluster", "tunnel"),
    WARREN_MEMBERS("Members, including this node: alive, suspect, dead or left", "state"),
    WARREN_PATHS("Peers by path: direct, relayed, websocket, vxlan or none", "kind"),
    WARREN_CONTAINERS("Containers attached to this node"),
    WARREN_DEVICES("Devices whose gateway is this node"),
    WARREN_REFUSED_PACKETS_TOTAL(
            "Packets that the container's access rule refused", "container", "address"),
    WARREN_ADDRESSES_USED("IPv4 addresses in use on this node"),
    WARREN_ADDRESSES_OWNED("IPv4 addresses in this node's blocks"),
    WARREN_NETWORK_ADDRESSES("IPv4 addresses in the default network"),
    WARREN_NETWORK_ADDRESSES_CLAIMED("IPv4 addresses of the default network that nodes own"),
    WARREN_KEY_AGE_SECONDS("Age of this node's WireGuard key"),
    WARREN_SECRET_EPOCH("Number of the newest cluster secret"),
    WARREN_RECEIVE_BYTES_TOTAL("Bytes received: direct, relayed, websocket or vxlan", "path"),
    WARREN_TRANSMIT_BYTES_TOTAL("Bytes sent: direct, relayed, websocket or vxlan", "path"),
    WARREN_LATENCY_MEDIAN_SECONDS("Median round-trip time to the probed peers"),
    WARREN_LATENCY_MAX_SECONDS("Longest round-trip time to a probed peer"),
    WARREN_GOSSIP_DROPPED_TOTAL("Dropped gossip datagrams", "reason"),
    WARREN_DNS_QUERIES_TOTAL("DNS queries: noerror, nxdomain or failed", "result"),
    WARREN_TUNNEL_DROPPED_PACKETS_TOTAL(
            "Packets that userspace WireGuard rejected or could not route", "reason"),
    WARREN_TUNNEL_HANDSHAKES_TOTAL("Handshakes that userspace WireGuard accepted"),
    WIREGUARD_DEVICE_INFO("The tunnel interface", "device", "public_key"),
    WARREN_DEVICE_INFO("The device's address and network", "name", "address", "network"),
    WARREN_DEVICE_RECEIVE_BYTES_TOTAL("WireGuard bytes received from the device", "name"),
    WARREN_DEVICE_TRANSMIT_BYTES_TOTAL("WireGuard bytes sent to the device", "name"),
    WARREN_DEVICE_LAST_HANDSHAKE_SECONDS("Unix time of the device's last handshake, or 0", "name"),
    WARREN_DEVICE_EXPIRY_SECONDS("Unix time at which the device expires", "name"),

    WARREN_PEER_INFO("The peer's state and path", "name", "id", "state", "path"),
    WARREN_PEER_LATENCY_SECONDS("Last round-trip time to the peer", "name", "id"),
    WIREGUARD_PEER_INFO("The peer's endpoint and name", "device", "public_key", "endpoint", "name"),
    WIREGUARD_PEER_ALLOWED_IPS_INFO(
            "A prefix routed to the peer", "device", "public_key", "allowed_ips", "family"),
    WIREGUARD_PEER_RECEIVE_BYTES_TOTAL(
            "WireGuard bytes received from the peer", "device", "public_key"),
    WIREGUARD_PEER_TRANSMIT_BYTES_TOTAL("WireGuard bytes sent to the peer", "device", "public_key"),
    WIREGUARD_PEER_LAST_HANDSHAKE_SECONDS(
            "Unix time of the last handshake, or 0", "device", "public_key");

    final String help;
    public final List<String> labels;

    Metric(String help, String... labels) {
        this.help = help;
        this.labels = List.of(labels);
    }

    public String exposedName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
