// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.EndpointInput;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.peer.PublicAddresses;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;
import warren.net.Endpoint;
import warren.paths.LocalNat;
import warren.tunnel.relay.RelayOptions;

/// Where a new device reaches its gateway.
///
/// @param warnings why the device may be unable to reach the gateway at this address
record GatewayEndpoint(HostPort address, List<String> warnings) {
    /// @param text the endpoint as the user gave it; null to choose among this node's addresses
    static GatewayEndpoint of(@Nullable String text, NodeCore core) throws RefusedException {
        NetworkMap map = core.map().get();
        boolean configured = !core.settings().current().endpoints().isEmpty();
        GatewayEndpoint endpoint =
                text == null
                        ? choose(map, configured, core.config().get(Settings.DEVICE_PORT))
                        : given(text, map, core.config());
        EndpointInput.refuseOverlay(endpoint.address, map.cluster());
        try {
            URI _ =
                    new URI("wg://" + endpoint.address)
                            .parseServerAuthority(); // as the Android app does
        } catch (URISyntaxException _) {
            throw RefusedException.of(
                    "the WireGuard apps do not accept the host name " + endpoint.address.host(),
                    "give an address, or a name of letters, digits, dashes and dots, with --endpoint");
        }
        return endpoint;
    }

    /// A port that looks wrong gets only a warning, because a router may forward that port to the
    /// port for devices.
    private static GatewayEndpoint given(String text, NetworkMap map, AgentConfig config)
            throws RefusedException {
        int port = config.get(Settings.DEVICE_PORT);
        HostPort address = EndpointInput.parse(List.of(text), port).getFirst();
        String use = address.port() == port ? null : otherUse(address, map, config);
        if (use == null) {
            return new GatewayEndpoint(address, List.of());
        }
        String warning =
                "port %1$d is Warren's port for %2$s, and devices connect to UDP %3$d; unless a router forwards %1$d to %3$d, change `Endpoint` in the device's file to %4$s"
                        .formatted(address.port(), use, port, new HostPort(address.host(), port));
        return new GatewayEndpoint(address, List.of(warning));
    }

    /// What else Warren uses the port for; null if nothing. The address may name any host, because
    /// a DNS name or a NAT's address may lead to this node.
    private static @Nullable String otherUse(HostPort address, NetworkMap map, AgentConfig config) {
        int port = address.port();
        Endpoint webSocket = config.get(Settings.WEBSOCKET).orElse(null);
        if (port == config.tunnelPort() || map.own().content().endpoints().contains(address)) {
            return "the tunnel between nodes";
        }
        if (port == config.joinPort()) {
            return "joining";
        }
        if (webSocket != null && port == webSocket.port()) {
            return "WebSocket";
        }
        return switch (port) {
            case RelayOptions.PORT -> "relaying";
            case VxlanInterface.PORT -> "VXLAN";
            default -> null;
        };
    }

    /// Prefers public addresses, and IPv4, which works on more of the networks that a laptop
    /// visits.
    ///
    /// @param configured whether the operator has set the node's endpoints
    private static GatewayEndpoint choose(NetworkMap map, boolean configured, int port)
            throws RefusedException {
        List<HostPort> candidates = new ArrayList<>();
        for (HostPort own : map.own().content().endpoints()) {
            candidates.add(new HostPort(own.host(), port));
        }
        LocalNat nat = map.paths().nat();
        HostPort outside =
                nat == null || configured ? null : HostPort.of(nat.outside().address(), port);
        Stream.ofNullable(outside).forEach(candidates::add);
        if (candidates.isEmpty()) {
            throw RefusedException.of(
                    "this host has no address that a device can reach", "give one with --endpoint");
        }
        Comparator<HostPort> publicFirst =
                Comparator.comparing(it -> !PublicAddresses.isPublic(it));
        HostPort best =
                Collections.min(candidates, publicFirst.thenComparing(GatewayEndpoint::isIpv6));

        List<String> warnings = new ArrayList<>();
        if (!PublicAddresses.isPublic(best)) {
            warnings.add(
                    best.host()
                            + " is a private address, which the device can reach only from that network; to connect from elsewhere, change `Endpoint` in its file to a public address");
        }
        if (isIpv6(best)) {
            warnings.add(
                    best.host()
                            + " is an IPv6 address, which the device cannot reach from an IPv4-only network; to connect from there, change `Endpoint` in its file to a public IPv4 address or a DNS name");
        }
        if (best.equals(outside)) {
            warnings.add(
                    best.host()
                            + " belongs to a NAT, which must forward UDP "
                            + port
                            + " to this host");
        }
        return new GatewayEndpoint(best, warnings);
    }

    private static boolean isIpv6(HostPort endpoint) {
        return endpoint.isLiteral() && !endpoint.address().isV4();
    }
}
