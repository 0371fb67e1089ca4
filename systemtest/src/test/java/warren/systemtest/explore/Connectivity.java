// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;

/// Decides which traffic has a supported path. Traffic without one may still pass, for example
/// through a hole that was punched before the relay failed.
record Connectivity(World world) {
    /// An underlay that passes IP packets of this size must carry the tunnel.
    private static final int USEFUL_SIZE = 1280;

    /// IPv6's smallest MTU, which is also a device's fixed MTU, plus the tunnel's overhead.
    private static final int FULL_SIZE = 1360;

    private enum Service {
        TUNNEL,
        /// A tunnel that needs no handshake yet.
        SESSION,
        RELAY,
        DEVICES,
        HTTPS
    }

    boolean supports(Flow flow) {
        return isAttached(flow.from())
                && isAttached(flow.to())
                && connects(flow.from().node(), flow.to().node());
    }

    /// Whether the path between a workload and its own node is intact.
    boolean isAttached(Workload workload) {
        String node = workload.node();
        return workload.isDevice()
                ? passes(node, workload.name(), Service.DEVICES)
                        && !world.has(node, FaultKind.TAKE_DEVICE_PORT)
                : world.faultsOn(node).stream()
                        .noneMatch(it -> it.option("container", "").equals(workload.name()));
    }

    boolean connects(String first, String second) {
        Node one = world.node(first);
        Node other = world.node(second);
        if (!works(one) || !works(other)) {
            return false;
        }
        return one.equals(other)
                || (!misleadsOlderRelease(one, other)
                        && (udp(one, other, Service.TUNNEL)
                                || webSocket(one, other)
                                || webSocket(other, one)
                                || world.nodes().stream()
                                        .anyMatch(relay -> relays(relay, one, other))));
    }

    /// Whether a filter at one end, or at a possible relay, drops tunnel packets of IPv6's smallest
    /// MTU. IPv4 can use less.
    boolean isTooSmallForIpv6(Flow flow) {
        boolean direct =
                udp(world.node(flow.from().node()), world.node(flow.to().node()), Service.TUNNEL);
        return !flow.from().node().equals(flow.to().node())
                && world.faults().stream()
                        .filter(it -> it.injects(FaultKind.DROP_LARGE))
                        .filter(it -> !direct || filtersDirectPath(it, flow))
                        .mapToInt(it -> Integer.parseInt(it.option("above", "0")))
                        .anyMatch(limit -> limit >= USEFUL_SIZE && limit < FULL_SIZE);
    }

    private static boolean filtersDirectPath(Step filter, Flow flow) {
        return flow.nodes()
                .containsAll(List.of(filter.node(), filter.option("peer", filter.node())));
    }

    boolean reachesEntryPoint(Node client) {
        return world.nodes().stream()
                .anyMatch(
                        it -> !world.has(it.name(), FaultKind.POWER_OFF) && webSocket(client, it));
    }

    /// Earlier releases stay on any path that answers probes.
    private boolean misleadsOlderRelease(Node one, Node other) {
        if (!world.isOlder(one.name()) && !world.isOlder(other.name())) {
            return false;
        }
        boolean needsRelay = !udp(one, other, Service.TUNNEL);
        return needsRelay && world.faults().stream().anyMatch(it -> it.fault().deceivesProbes());
    }

    private boolean works(Node node) {
        // Traffic outlives an agent only while nothing else changes.
        return (world.agentRuns(node.name()) || world.recent().size() == 1)
                && !world.isEvicted(node.name())
                && !staysFrozen(node, FaultKind.FREEZE_TUNNEL)
                && !world.has(node.name(), FaultKind.POWER_OFF, FaultKind.TAKE_TUNNEL_PORT);
    }

    /// An agent replaces a frozen process, but the agent of an earlier release does not.
    private boolean staysFrozen(Node node, FaultKind freeze) {
        return world.isOlder(node.name()) && world.has(node.name(), freeze);
    }

    private boolean relays(Node relay, Node one, Node other) {
        return !relay.equals(one)
                && !relay.equals(other)
                && relay.isPublic()
                && works(relay)
                && !relay.setting("relay").equals("off")
                && !staysFrozen(relay, FaultKind.FREEZE_RELAY)
                && !world.has(relay.name(), FaultKind.TAKE_RELAY_PORT)
                && reachesRelay(one, relay)
                && reachesRelay(other, relay);
    }

    /// A node uses WebSocket only towards an entry point that it cannot reach by UDP. Behind a
    /// filter that drops only handshakes, the node keeps using UDP until that session ends.
    private boolean reachesRelay(Node client, Node relay) {
        boolean keepsSession = !endsSessions(client) && !endsSessions(relay);
        return udp(client, relay, keepsSession ? Service.SESSION : Service.TUNNEL)
                ? udp(client, relay, Service.RELAY)
                : webSocket(client, relay);
    }

    private boolean endsSessions(Node node) {
        return world.recent().stream()
                .filter(step -> step.node().equals(node.name()))
                .anyMatch(
                        step ->
                                step.verb() == Step.Verb.REBOOT
                                        || step.verb() == Step.Verb.ROTATE_KEY);
    }

    /// Two nodes behind NAT need a relay, if only to coordinate hole punching.
    private boolean udp(Node one, Node other, Service service) {
        return one.usesUdp()
                && other.usesUdp()
                && (one.isPublic() || other.isPublic())
                && isOpen(one, other, service);
    }

    private boolean webSocket(Node client, Node entry) {
        return entry.isEntryPoint()
                && client.release().hasExtensions()
                && isOpen(client, entry, Service.HTTPS)
                && !staysFrozen(client, FaultKind.FREEZE_WEBSOCKET)
                && !world.has(entry.name(), FaultKind.TAKE_HTTPS_PORT);
    }

    private boolean isOpen(Node one, Node other, Service service) {
        return passes(one.name(), other.name(), service)
                && passes(other.name(), one.name(), service);
    }

    /// Every service needs both directions, so a filter's direction does not matter.
    private boolean passes(String node, String peer, Service service) {
        return world.faultsOn(node).stream()
                .filter(fault -> fault.option("peer", peer).equals(peer))
                .noneMatch(fault -> blocks(fault, service));
    }

    private static boolean blocks(Step fault, Service service) {
        return switch (fault.fault()) {
            case DROP_ALL, UPLINK_DOWN -> true;
            case DROP_UDP, DROP_WIREGUARD, HEAVY_LOSS -> service != Service.HTTPS;
            case DROP_HANDSHAKES -> service != Service.HTTPS && service != Service.SESSION;
            case DROP_TUNNEL_PORT -> service != Service.HTTPS && service != Service.DEVICES;
            case DROP_RELAY_PORT -> service == Service.RELAY;
            case DROP_DEVICE_PORT -> service == Service.DEVICES;
            case DROP_HTTPS -> service == Service.HTTPS;
            case DROP_LARGE ->
                    service != Service.HTTPS
                            && Integer.parseInt(fault.option("above", "0"))
                                    < (service == Service.DEVICES ? FULL_SIZE : USEFUL_SIZE);
            default -> false;
        };
    }
}
