// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which traffic has a supported path. Traffic without one may still pass, for example
/// through a hole that was punched before the relay failed.
///
/// @param granted the exceptions that may deny a pair its path
record Connectivity(World world, Set<Exemption> granted) {
    /// The exceptions without a time limit.
    private static final Set<Exemption> UNLIMITED =
            Set.of(
                    Exemption.CONTAINER_DAMAGED,
                    Exemption.AGENT_STOPPED,
                    Exemption.NAT_WITHOUT_RELAY,
                    Exemption.DEVICE_FILTERED);

    /// An underlay that passes IP packets of this size must carry the tunnel.
    private static final int USEFUL_SIZE = 1280;

    /// IPv6's smallest MTU, which is also a device's fixed MTU, plus the tunnel's overhead.
    private static final int FULL_SIZE = 1360;

    private enum Service {
        TUNNEL,

        RELAY,
        DEVICES,
        HTTPS
    }

    Connectivity(World world) {
        this(world, UNLIMITED);
    }

    boolean supports(Flow flow) {
        return flow.ends().stream().noneMatch(this::isExcused)
                && connects(flow.from().node(), flow.to().node());
    }

    /// The exceptions because of which an unsupported flow need not pass. Empty if it would have no
    /// path without them either.
    List<Exemption> exemptions(Flow flow) {
        if (!granting(_ -> false).supports(flow)) {
            return List.of();
        }
        return granted.stream()
                .filter(
                        one ->
                                !granting(one::equals).supports(flow)
                                        || granting(it -> it != one && granted.contains(it))
                                                .supports(flow))
                .toList();
    }

    private Connectivity granting(Predicate<Exemption> which) {
        return new Connectivity(
                world, Stream.of(Exemption.values()).filter(which).collect(Collectors.toSet()));
    }

    private boolean isExcused(Workload end) {
        if (!end.isDevice()) {
            return !isAttached(end) && granted.contains(Exemption.CONTAINER_DAMAGED);
        }
        return !isAttached(end)
                && (granted.contains(Exemption.DEVICE_FILTERED)
                        || world.has(
                                end.node(), FaultKind.TAKE_DEVICE_PORT, FaultKind.UPLINK_DOWN));
    }

    /// Whether a flow needs neither a relay nor WebSocket.
    boolean isDirect(Flow flow) {
        return flow.nodes().size() == 1
                || udp(
                        world.node(flow.from().node()),
                        world.node(flow.to().node()),
                        Service.TUNNEL);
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
                || udp(one, other, Service.TUNNEL)
                || webSocket(one, other)
                || webSocket(other, one)
                || world.nodes().stream().anyMatch(relay -> relays(relay, one, other));
    }

    /// Whether a filter at one end, or at a possible relay, drops tunnel packets of IPv6's smallest
    /// MTU. IPv4 can use less.
    boolean isTooSmallForIpv6(Flow flow) {
        boolean direct = isDirect(flow);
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

    private boolean works(Node node) {
        // Traffic outlives an agent only while nothing else changes.
        return (world.agentRuns(node.name())
                        || world.recent().size() == 1
                        || !granted.contains(Exemption.AGENT_STOPPED))
                && !world.isEvicted(node.name())
                && !world.has(node.name(), FaultKind.POWER_OFF, FaultKind.TAKE_TUNNEL_PORT);
    }

    private boolean relays(Node relay, Node one, Node other) {
        return !relay.equals(one)
                && !relay.equals(other)
                && relay.isPublic()
                && works(relay)
                && !relay.setting("relay").equals("off")
                && !world.has(relay.name(), FaultKind.TAKE_RELAY_PORT)
                && reachesRelay(one, relay)
                && reachesRelay(other, relay);
    }

    private boolean reachesRelay(Node client, Node relay) {
        return (udp(client, relay, Service.TUNNEL) && udp(client, relay, Service.RELAY))
                || webSocket(client, relay);
    }

    /// Two nodes behind NAT need a relay, if only to coordinate hole punching.
    private boolean udp(Node one, Node other, Service service) {
        return one.usesUdp()
                && other.usesUdp()
                && (one.isPublic()
                        || other.isPublic()
                        || !granted.contains(Exemption.NAT_WITHOUT_RELAY))
                && isOpen(one, other, service);
    }

    private boolean webSocket(Node client, Node entry) {
        return entry.isEntryPoint()
                && isOpen(client, entry, Service.HTTPS)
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
            case DROP_HANDSHAKES -> service != Service.HTTPS;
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
