// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.engine.cni.CniException.Code;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeAddress;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The optional parameters of an `ADD`
/// ([conventions](https://github.com/containernetworking/cni/blob/main/CONVENTIONS.md)).
///
/// @param address the requested address, or an isolated subnet for any address in it; null for any
///     address of the default network
/// @param names the container's DNS names
record CniOptions(
        ContainerNetwork network,
        @Nullable IpPrefix address,
        ContainerNames names,
        @Nullable AccessRule rule) {
    private static final String ONE_ADDRESS =
            "request one IPv4 address of the overlay network; the IPv6 address is derived from it";

    static CniOptions of(CniCall call, ClusterDescriptor cluster, NetworkTable networks)
            throws CniException {
        JsonNode ipam = call.configuration().path("ipam");
        if (ipam.isValueNode() ? !ipam.isNull() : !ipam.isEmpty()) {
            throw new CniException(
                    Code.UNSUPPORTED_FIELD,
                    "not supported in the network configuration: ipam: " + ipam,
                    "remove it: the agent assigns addresses");
        }
        StrayKeys.check(call);
        ContainerNetwork network = new NetworkSelection(cluster.network(), networks).select(call);
        return new CniOptions(
                network,
                requested(network, address(call, cluster.id())),
                names(call),
                option(call, it -> Optional.ofNullable(AccessRule.fromOptions(it))).orElse(null));
    }

    /// The value of one of Warren's options. In order of precedence: `runtimeConfig`, `args.cni`,
    /// `args`, `CNI_ARGS`, and the plugin's own configuration. All are checked.
    private static <T> Optional<T> option(CniCall call, Function<JsonNode, Optional<T>> reader)
            throws CniException {
        JsonNode configuration = call.configuration();
        JsonNode arguments = JsonMapper.shared().valueToTree(call.arguments());
        try {
            List<T> all =
                    Stream.of(
                                    configuration.path("runtimeConfig"),
                                    configuration.at("/args/cni"),
                                    configuration.path("args"),
                                    arguments,
                                    configuration)
                            .flatMap(it -> reader.apply(it).stream())
                            .toList();
            return all.stream().findFirst();
        } catch (IllegalArgumentException e) {
            throw new CniException(Code.CONFIGURATION, String.valueOf(e.getMessage()), null);
        }
    }

    /// Podman passes aliases by network name (capability `aliases`), and nerdctl the host name.
    private static ContainerNames names(CniCall call) throws CniException {
        String pod = call.argument("K8S_POD_NAME");
        String network = call.network();
        JsonNode listed = call.configuration().at("/runtimeConfig/aliases").path(network);
        List<String> aliases =
                Stream.concat(
                                listed.valueStream().map(alias -> alias.stringValue("")),
                                Stream.ofNullable(call.argument("NERDCTL_CNI_DHCP_HOSTNAME")))
                        .filter(alias -> !alias.isEmpty())
                        .toList();
        String title = pod == null || pod.isEmpty() ? call.container() : pod;
        boolean isReplica = option(call, DataSet::isReplica).orElse(true);
        return ContainerNames.of(title, aliases, network)
                .with(isReplica ? DataSet.NONE : DataSet.ofName(title));
    }

    private static @Nullable IpPrefix requested(
            ContainerNetwork network, @Nullable IpAddress address) throws CniException {
        try {
            return network.wish(address);
        } catch (IllegalArgumentException e) {
            throw new CniException(
                    Code.CONFIGURATION,
                    String.valueOf(e.getMessage()),
                    "request an address in this network, or set `subnet` to the other network");
        }
    }

    /// The requested address. In order of precedence: the capability `ips`, `args`, `CNI_ARGS`.
    private static @Nullable IpAddress address(CniCall call, ClusterId cluster)
            throws CniException {
        String argument = call.argument("IP");
        for (String source : List.of("/runtimeConfig/ips", "/args/cni/ips")) {
            JsonNode ips = call.configuration().at(source);
            List<String> listed = ips.valueStream().map(ip -> ip.stringValue("")).toList();
            if (!listed.isEmpty()) {
                return ipv4Of(listed, cluster, Code.CONFIGURATION, "ips: ");
            }
        }
        return argument == null
                ? null
                : ipv4Of(List.of(argument), cluster, Code.VARIABLES, "CNI_ARGS: IP=");
    }

    /// The one IPv4 address of a request. The request may repeat it and add the IPv6 address that
    /// is derived from it, as `podman network reload` and checkpoint restore do.
    private static IpAddress ipv4Of(
            List<String> requested, ClusterId cluster, Code code, String source)
            throws CniException {
        Set<IpAddress> addresses = new LinkedHashSet<>();
        for (String text : requested) {
            addresses.add(parse(code, source, text));
        }
        String all = String.join(", ", requested);
        List<IpAddress> ipv4 = addresses.stream().filter(IpAddress::isV4).toList();
        if (ipv4.isEmpty()) {
            throw new CniException(code, source + all + " has no IPv4 address", ONE_ADDRESS);
        }
        if (ipv4.size() > 1) {
            throw new CniException(code, "asked for several addresses: " + all, ONE_ADDRESS);
        }
        IpAddress derived = NodeAddress.container(cluster, ipv4.getFirst());
        for (IpAddress address : addresses) {
            if (!address.isV4() && !address.equals(derived)) {
                throw new CniException(
                        code,
                        "%sthe IPv6 address of %s is %s, not %s"
                                .formatted(source, ipv4.getFirst(), derived, address),
                        ONE_ADDRESS);
            }
        }
        return ipv4.getFirst();
    }

    /// @param text an address; a prefix length is ignored
    private static IpAddress parse(Code code, String source, String text) throws CniException {
        try {
            return IpAddress.parse(text.replaceFirst("/[0-9]+$", ""));
        } catch (IllegalArgumentException _) {
            throw new CniException(code, source + text + " is not an IP address", ONE_ADDRESS);
        }
    }
}
