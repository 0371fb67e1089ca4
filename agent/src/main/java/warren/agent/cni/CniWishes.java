// SPDX-License-Identifier: Apache-2.0
package warren.agent.cni;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.cni.CniException.Code;
import warren.agent.container.ContainerNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What an `ADD` may ask for besides a network
/// ([conventions](https://github.com/containernetworking/cni/blob/main/CONVENTIONS.md)).
///
/// @param address one, or a separate network for any of its; null for any of the common network
/// @param names its DNS names
record CniWishes(@Nullable IpPrefix address, ContainerNames names) {
    /// @param overlay the cluster's
    static CniWishes of(CniCall call, OverlayNetwork overlay) throws CniException {
        JsonNode ipam = call.configuration().path("ipam");
        if (ipam.isValueNode() ? !ipam.isNull() : !ipam.isEmpty()) {
            throw new CniException(
                    Code.UNSUPPORTED_FIELD,
                    "not supported in the network configuration: ipam: " + ipam,
                    "remove it: the agent assigns addresses");
        }
        return new CniWishes(wish(network(call, overlay), address(call)), names(call));
    }

    /// Podman passes aliases by network name (capability `aliases`), and nerdctl the host name.
    private static ContainerNames names(CniCall call) throws CniException {
        String pod = call.argument("K8S_POD_NAME");
        String network = call.configuration().path("name").stringValue("");
        JsonNode listed = call.configuration().at("/runtimeConfig/aliases").path(network);
        List<String> aliases =
                Stream.concat(
                                listed.valueStream().map(alias -> alias.stringValue("")),
                                Stream.ofNullable(call.argument("NERDCTL_CNI_DHCP_HOSTNAME")))
                        .filter(alias -> !alias.isEmpty())
                        .toList();
        return ContainerNames.of(
                pod == null || pod.isEmpty() ? call.container() : pod, aliases, network);
    }

    /// The network of the configuration: a separate one where it names a subnet.
    private static ContainerNetwork network(CniCall call, OverlayNetwork overlay)
            throws CniException {
        JsonNode subnet = call.configuration().path("subnet");
        if (subnet.isMissingNode()) {
            return overlay.common();
        }
        try {
            IpPrefix prefix = IpPrefix.parseExact(subnet.asString());
            ContainerNetwork network = overlay.around(prefix.address());
            if (network.prefix().equals(prefix)) {
                return network;
            }
        } catch (IllegalArgumentException _) {
            // Said below, together with what is none of the networks.
        }
        throw new CniException(
                Code.CONFIGURATION, "subnet: " + subnet + " is no network", overlay.networks());
    }

    private static @Nullable IpPrefix wish(ContainerNetwork network, @Nullable IpAddress address)
            throws CniException {
        try {
            return network.wish(address);
        } catch (IllegalArgumentException e) {
            throw new CniException(
                    Code.CONFIGURATION,
                    String.valueOf(e.getMessage()),
                    "request an address in this network, or set `subnet` to the other"
                            + " network");
        }
    }

    /// From the first place that names one: the capability `ips`, `args`, and at last `CNI_ARGS`.
    private static @Nullable IpAddress address(CniCall call) throws CniException {
        List<String> wanted = new ArrayList<>();
        for (String place : List.of("/runtimeConfig/ips", "/args/cni/ips")) {
            if (wanted.isEmpty()) {
                call.configuration().at(place).forEach(ip -> wanted.add(ip.stringValue("")));
            }
        }
        String argument = call.argument("IP");
        if (wanted.isEmpty() && argument != null) {
            return parse(Code.VARIABLES, "CNI_ARGS: IP=", argument);
        }
        if (wanted.size() > 1) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "asked for several addresses: " + String.join(", ", wanted),
                    "ask for one IPv4 address; the IPv6 address follows from it");
        }
        return wanted.isEmpty() ? null : parse(Code.CONFIGURATION, "ips: ", wanted.getFirst());
    }

    /// @param text with or without a prefix length, which says nothing here
    private static IpAddress parse(Code code, String place, String text) throws CniException {
        try {
            IpAddress address = IpAddress.parse(text.replaceFirst("/[0-9]+$", ""));
            if (address.isV4()) {
                return address;
            }
        } catch (IllegalArgumentException _) {
            // Said below, together with addresses of the other family.
        }
        throw new CniException(
                code,
                place + text + " is no IPv4 address",
                "ask for one of the overlay network; the IPv6 address follows from it");
    }
}
