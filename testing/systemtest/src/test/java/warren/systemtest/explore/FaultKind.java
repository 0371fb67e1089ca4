// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;

/// What can be injected, with the problem codes that describe it correctly.
enum FaultKind {
    DROP_UDP(Group.FILTER, "udp-blocked vxlan-blocked"),
    DROP_TUNNEL_PORT(Group.FILTER, "udp-blocked vxlan-blocked"),
    DROP_RELAY_PORT(Group.FILTER, "udp-blocked no-relay relay-port-closed"),
    DROP_VXLAN_PORT(Group.FILTER, "vxlan-blocked"),
    DROP_DEVICE_PORT(Group.FILTER, "device-unreachable"),
    DROP_JOIN_PORT(Group.FILTER, "join-port-blocked"),
    DROP_HTTPS(Group.FILTER, "websocket-unreachable"),
    DROP_WIREGUARD(Group.FILTER, "tunnel-filtered filter-forces-relay"),
    DROP_HANDSHAKES(Group.FILTER, "tunnel-filtered filter-forces-relay"),
    DROP_LARGE(Group.FILTER, "mtu-black-hole mtu-too-small vxlan-blocked filter-forces-relay"),
    DROP_ALL(Group.FILTER, "udp-blocked vxlan-blocked websocket-unreachable"),
    LIGHT_LOSS(Group.FILTER, ""),
    HEAVY_LOSS(
            Group.FILTER,
            "packet-loss udp-blocked vxlan-blocked tunnel-filtered filter-forces-relay"),

    DELAY(Group.DELAY, "slow-path"),

    TAKE_TUNNEL_PORT(Group.PORT, "tunnel-port-in-use udp-blocked peer-agent-down"),
    TAKE_JOIN_PORT(Group.PORT, "join-port-in-use"),
    TAKE_RELAY_PORT(Group.PORT, "relay-failed no-relay"),
    TAKE_VXLAN_PORT(Group.PORT, "vxlan-failed vxlan-blocked"),
    TAKE_DEVICE_PORT(Group.PORT, "devices-failed"),
    TAKE_HTTPS_PORT(Group.PORT, "websocket-failed websocket-unreachable"),
    TAKE_DNS_PORT(Group.PORT, "dns-failed"),

    POWER_OFF(Group.PROCESS, ""),
    KILL_AGENT(Group.PROCESS, "peer-agent-down"),
    FREEZE_AGENT(Group.PROCESS, "peer-agent-down"),
    FREEZE_TUNNEL(Group.PROCESS, "reconcile-failed agent-stalled tunnel-starting devices-failed"),
    FREEZE_RELAY(Group.PROCESS, "relay-failed no-relay"),
    FREEZE_WEBSOCKET(Group.PROCESS, "websocket-failed websocket-unreachable"),

    UPLINK_DOWN(Group.LINK, "no-endpoint no-underlay-route websocket-unreachable"),
    CONTAINER_LINK_DOWN(Group.LINK, "container-down"),
    CONTAINER_LOSE_ROUTES(Group.LINK, "container-down"),

    KILL_TUNNEL(Group.MOMENTARY, ""),
    KILL_RELAY(Group.MOMENTARY, ""),
    KILL_WEBSOCKET(Group.MOMENTARY, ""),
    LOSE_LINKS(Group.MOMENTARY, ""),
    LINKS_DOWN(Group.MOMENTARY, ""),
    LOSE_ROUTES(Group.MOMENTARY, ""),
    LOSE_RULES(Group.MOMENTARY, ""),
    CONTAINER_LOSE_LINK(Group.MOMENTARY, ""),
    CONTAINER_LOSE_RULES(Group.MOMENTARY, "");

    enum Group {
        /// A packet filter, in the node's firewall or on its switch port.
        FILTER,
        /// The node's switch port holds packets back.
        DELAY,
        /// The node reboots, and another program binds the port first.
        PORT,
        PROCESS,
        LINK,
        /// Damage that Warren must repair. All other faults last until a `repair` step.
        MOMENTARY
    }

    final Group group;
    final List<String> codes;

    FaultKind(Group group, String codes) {
        this.group = group;
        this.codes = codes.isEmpty() ? List.of() : List.of(codes.split(" ", -1));
    }

    boolean isInContainer() {
        return name().startsWith("CONTAINER_");
    }
}
