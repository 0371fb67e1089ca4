// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.map.LocalNat;
import warren.agent.map.NetworkMap;
import warren.agent.peer.PublicAddresses;
import warren.agent.problem.Refusal;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;

/// Where a new device reaches its gateway.
///
/// @param warnings why the device may be unable to reach it there
record GatewayEndpoint(HostPort address, List<String> warnings) {
    /// @param text as the user gave it; null to choose among this node's addresses
    static GatewayEndpoint of(@Nullable String text, NetworkMap map, boolean configured, int port)
            throws RefusedException {
        GatewayEndpoint endpoint =
                text == null
                        ? choose(map, configured, port)
                        : new GatewayEndpoint(
                                NodeEndpoints.parse(List.of(text), port).getFirst(), List.of());
        NodeEndpoints.refuseOverlay(endpoint.address, map.cluster());
        try {
            URI _ =
                    new URI("wg://" + endpoint.address)
                            .parseServerAuthority(); // as the Android app does
        } catch (URISyntaxException _) {
            throw Refusal.of(
                    "the WireGuard apps do not accept the host name " + endpoint.address.host(),
                    "give an address, or a name of letters, digits, dashes and dots, with --endpoint");
        }
        return endpoint;
    }

    /// Prefers public addresses, and IPv4, which works on more of the networks that a laptop
    /// visits.
    ///
    /// @param configured whether the operator has set the node's endpoints
    private static GatewayEndpoint choose(NetworkMap map, boolean configured, int port)
            throws RefusedException {
        List<HostPort> candidates = new ArrayList<>();
        map.own()
                .content()
                .endpoints()
                .forEach(it -> candidates.add(new HostPort(it.host(), port)));
        LocalNat nat = map.paths().nat();
        HostPort outside =
                nat == null || configured ? null : HostPort.of(nat.outside().address(), port);
        Stream.ofNullable(outside).forEach(candidates::add);
        HostPort best =
                candidates.stream()
                        .min(
                                Comparator.comparing((HostPort it) -> !PublicAddresses.isPublic(it))
                                        .thenComparing(GatewayEndpoint::isIpv6))
                        .orElseThrow(
                                () ->
                                        Refusal.of(
                                                "this host has no address that a device can reach",
                                                "give one with --endpoint"));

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
