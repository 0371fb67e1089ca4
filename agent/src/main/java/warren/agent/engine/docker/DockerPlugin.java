// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.firewall.PublishedPortRules;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.OverlayNetwork;
import warren.control.text.UserText;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Docker's network and IPAM driver `warren`: implements libnetwork's remote driver protocol
/// (`libnetwork/docs/remote.md` and `ipam.md` in moby). Thread-safe.
///
/// For a container that starts, Docker asks for an address, creates an endpoint with it, joins the
/// endpoint to a sandbox, and moves the interface there. It releases all of these when the
/// container stops.
final class DockerPlugin {
    private static final Logger LOG = System.getLogger(DockerPlugin.class.getName());

    /// Docker describes each port that a container publishes, in some 110 bytes and 20 tokens.
    static final int BODY_LIMIT = 16 << 20;

    /// A request of many tiny objects would otherwise fill the heap. The limit fits 80,000 ports.
    private static final JsonFactory REQUESTS =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxTokenCount(BODY_LIMIT / 10).build())
                    .build();

    /// The prefix of the keys of Docker's addresses.
    private static final String KEY = "(docker) ";

    /// As many digits of an id as Docker itself shows.
    private static final int ID_LENGTH = 12;

    /// The IPAM address space of Warren's address pools.
    private static final String SPACE = "warren";

    private static final String MAC_PREFIX = "02:57:";

    private static final int TCP = 6;
    private static final int UDP = 17;

    private final Attachments attachments;
    private final ClusterDescriptor cluster;
    private final LeaseMatcher leases;
    private final Predicate<ContainerNetwork> internal;
    private final Executor background;

    /// The sandboxes whose network setup is not complete yet, by their endpoint's key.
    private final Map<String, DockerSandbox> starting = new ConcurrentHashMap<>();

    /// The options that Join needs, but that Docker sends only with CreateEndpoint.
    ///
    /// @param interfaceName empty if Docker chooses the name
    private record EndpointOptions(boolean ipv4Only, String interfaceName) {
        static final EndpointOptions DEFAULT = new EndpointOptions(false, "");

        static EndpointOptions parse(JsonNode options) {
            return new EndpointOptions(
                    disablesIpv6(options),
                    options.path("com.docker.network.endpoint.ifname").stringValue(""));
        }
    }

    private final Map<String, EndpointOptions> endpointOptions = new ConcurrentHashMap<>();

    DockerPlugin(
            Attachments attachments,
            ClusterDescriptor cluster,
            LeaseMatcher leases,
            Predicate<ContainerNetwork> internal,
            Executor background) {
        this.internal = internal;
        this.background = background;
        this.leases = leases;
        this.attachments = attachments;
        this.cluster = cluster;
    }

    /// The key under which an endpoint's address is reserved.
    static String key(String endpoint) {
        return KEY + endpoint.substring(0, Math.min(endpoint.length(), ID_LENGTH));
    }

    static boolean isKey(String key) {
        return key.startsWith(KEY);
    }

    /// Handles one call. Errors too are returned as JSON.
    ///
    /// @param method such as `NetworkDriver.Join`
    String answer(String method, byte[] request) {
        try (JsonParser json = REQUESTS.createParser(ObjectReadContext.empty(), request)) {
            JsonNode tree = JsonMapper.shared().readTree(json);
            return answer(method, Objects.requireNonNullElse(tree, MissingNode.getInstance()));
        } catch (JacksonException e) {
            return refusal(method, "malformed request: " + e.getOriginalMessage());
        } catch (IOException | IllegalArgumentException e) {
            return refusal(method, String.valueOf(e.getMessage()));
        }
    }

    /// The error field is `Err` for network drivers and `Error` for IPAM drivers.
    private static String refusal(String method, String fullReason) {
        String reason = UserText.shorten(fullReason);
        LOG.log(
                Level.WARNING,
                "Docker request rejected call={0} reason={1}",
                method,
                reason.replaceAll("\n *", " "));
        return JsonMapper.shared().writeValueAsString(Map.of("Err", reason, "Error", reason));
    }

    private String answer(String method, JsonNode request) throws IOException {
        return switch (method) {
            case "Plugin.Activate" -> "{\"Implements\":[\"NetworkDriver\",\"IpamDriver\"]}";
            case "NetworkDriver.GetCapabilities" ->
                    "{\"Scope\":\"local\",\"ConnectivityScope\":\"global\"}";
            case "IpamDriver.GetDefaultAddressSpaces" ->
                    """
                    {"LocalDefaultAddressSpace":"%1$s","GlobalDefaultAddressSpace":"%1$s"}"""
                            .formatted(SPACE);
            case "IpamDriver.RequestPool" -> requestPool(request);
            case "IpamDriver.RequestAddress" -> requestAddress(request);
            case "IpamDriver.ReleaseAddress" -> releaseAddress(request);
            case "NetworkDriver.CreateNetwork" -> createNetwork(request);
            case "NetworkDriver.CreateEndpoint" -> createEndpoint(request);
            case "NetworkDriver.Join" -> join(request);
            case "NetworkDriver.Leave" -> leave(request);
            case "NetworkDriver.DeleteEndpoint" -> {
                endpointOptions.remove(endpoint(request));
                yield leave(request);
            }
            case "NetworkDriver.EndpointOperInfo" -> endpointInfo(request);
            default -> "{}"; // nothing to do, as for DeleteNetwork
        };
    }

    private String requestPool(JsonNode request) {
        refuseRule(request.path("Options"));
        String wanted = request.path("Pool").stringValue("");
        if (request.path("V6").booleanValue(false)) {
            throw new IllegalArgumentException(
                    "containers get their IPv6 addresses without --ipv6");
        }
        if (!isNetwork(wanted)) {
            throw new IllegalArgumentException(
                    (wanted.isEmpty()
                                    ? "choose a --subnet, or in Compose a subnet under ipam.config: "
                                    : "cannot use " + wanted + ": ")
                            + cluster.network().networks());
        }
        String range = request.path("SubPool").stringValue("");
        if (!range.isEmpty() && !range.equals(wanted)) {
            throw new IllegalArgumentException(
                    "--ip-range is not supported: nodes divide the subnet among themselves; use --ip for a fixed address");
        }
        return """
        {"PoolID":"%1$s","Pool":"%1$s","Data":{"com.docker.network.gateway":"%2$s/32"}}"""
                .formatted(wanted, NodeNetwork.GATEWAY_IPV4);
    }

    private boolean isNetwork(String subnet) {
        return !subnet.isEmpty() && network(IpPrefix.parse(subnet)).toString().equals(subnet);
    }

    private String requestAddress(JsonNode request) throws IOException {
        String wanted = request.path("Address").stringValue("");
        IpPrefix pool = IpPrefix.parse(request.path("PoolID").stringValue(""));
        // A temporary key: Docker names the endpoint only in the next call.
        String key = key(UUID.randomUUID().toString().replace("-", ""));
        JsonNode options = request.path("Options");
        String type = options.path("RequestAddressType").stringValue("");
        if (type.equals("com.docker.network.gateway")) {
            throw new IllegalArgumentException(
                    "--gateway is not supported: Warren uses a link-local gateway on each node");
        }
        ContainerNetwork network = network(pool);
        String name = options.path("com.docker.network.endpoint.name").stringValue("");
        IpAddress address;
        if (wanted.isEmpty()) {
            List<IpAddress> preferred =
                    leases.match(name, attachments.leases(network), attachments.granted());
            address = attachments.reservePreferred(key, network, preferred);
        } else {
            IpAddress fixed = IpPrefix.parse(wanted).address();
            // A container's aliases are unknown until it runs. So only the container that last had
            // this address may skip the wait for other nodes to give back their grants.
            if (attachments.granted().contains(fixed)
                    && !leases.starting(name, attachments.leases(network)).contains(fixed)) {
                attachments.awaitRecall(fixed, null);
            }
            address = attachments.reserve(key, network.wish(fixed));
        }
        return "{\"Address\":\"%s/32\",\"Data\":{}}".formatted(address);
    }

    private ContainerNetwork network(IpPrefix pool) {
        OverlayNetwork overlay = cluster.network();
        return pool.equals(overlay.prefix()) ? overlay.common() : overlay.around(pool.address());
    }

    private String releaseAddress(JsonNode request) throws IOException {
        String key = keyOf(IpAddress.parse(request.required("Address").stringValue()));
        if (key != null) {
            attachments.release(key);
        }
        return "{}";
    }

    private @Nullable String keyOf(IpAddress address) {
        return attachments.reserved().entrySet().stream()
                .filter(entry -> isKey(entry.getKey()) && entry.getValue().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /// Rejects networks whose addresses Warren does not assign: no other node could reach them.
    private String createNetwork(JsonNode request) {
        refuseRule(request.at("/Options/com.docker.network.generic"));
        for (JsonNode pool : request.path("IPv4Data")) {
            if (!pool.path("AuxAddresses").isEmpty()) {
                throw new IllegalArgumentException(
                        "--aux-address is not supported: only containers can use overlay addresses");
            }
            if (!pool.path("AddressSpace").stringValue("").equals(SPACE)) {
                throw new IllegalArgumentException(
                        "the driver warren cannot use addresses that Docker assigns.\n"
                                + "  fix: run `warren network create NAME`, or use the network warren from `warren docker enable`.\n"
                                + "       In Compose, replace `driver: warren` with `external: true`.\n"
                                + "  or:  add `ipam: {driver: warren, config: [{subnet: SUBNET}]}` in Compose,\n"
                                + "       or `--ipam-driver warren --subnet SUBNET` to `docker network create`.\n       "
                                + cluster.network().networks());
            }
        }
        return "{}";
    }

    private static void refuseRule(JsonNode networkOptions) {
        boolean hasRule = RuleSetting.parseOptions(networkOptions) != null;
        if (hasRule || networkOptions.has(DataSet.OPTION)) {
            throw new IllegalArgumentException(
                    (hasRule ? AccessRule.OPTION : DataSet.OPTION)
                            + " is an option of a container's connection, not of a network; in Compose, put driver_opts under the service's networks");
        }
    }

    private String createEndpoint(JsonNode request) throws IOException {
        JsonNode wanted = request.required("Interface");
        IpAddress address = IpPrefix.parse(wanted.path("Address").stringValue("")).address();
        String key = keyOf(address);
        if (key == null) {
            throw new IllegalArgumentException("no address is reserved as " + address);
        }
        attachments.assign(
                key, endpoint(request), RuleSetting.parseOptions(request.path("Options")));
        Map<String, String> assigned = new LinkedHashMap<>();
        // Docker rejects a MAC address from the driver if the user has chosen one.
        if (wanted.path("MacAddress").stringValue("").isEmpty()) {
            assigned.put("MacAddress", mac(address));
        }
        EndpointOptions options = EndpointOptions.parse(request.path("Options"));
        endpointOptions.put(endpoint(request), options);
        if (!options.ipv4Only()) {
            assigned.put("AddressIPv6", NodeAddress.container(cluster.id(), address) + "/128");
        }
        return JsonMapper.shared().writeValueAsString(Map.of("Interface", assigned));
    }

    /// Docker applies an endpoint's sysctls in order, before it adds the routes.
    private static boolean disablesIpv6(JsonNode options) {
        String sysctls = options.path("com.docker.network.endpoint.sysctls").stringValue("");
        boolean disabled = false;
        for (String sysctl : sysctls.split(",", -1)) {
            if (sysctl.matches("net[.]ipv6[.]conf[.][^.]+[.]disable_ipv6=.*")) {
                disabled = !sysctl.matches(".*= *0+ *");
            }
        }
        return disabled;
    }

    /// A locally administered MAC address that is unique to the IP address.
    private static String mac(IpAddress address) {
        return MAC_PREFIX + HexFormat.ofDelimiter(":").formatHex(address.toBytes());
    }

    /// Whether the driver has chosen this MAC address, and not the user.
    static boolean isOwnMac(String mac) {
        return mac.startsWith(MAC_PREFIX);
    }

    private static String endpoint(JsonNode request) {
        return key(request.required("EndpointID").stringValue());
    }

    /// Returns routes only to the container's network. Without a gateway, Docker gives the
    /// container a second interface, on `docker_gwbridge`, for all other traffic and for published
    /// ports. Docker's and the operator's egress rules apply there.
    private String join(JsonNode request) throws IOException {
        Path sandbox = Path.of(request.required("SandboxKey").stringValue());
        Container container = attachments.handOver(endpoint(request), sandbox);
        ContainerNetwork network = cluster.network().around(container.address());
        List<IpAddress> gateways = NodeNetwork.gateways(network);
        List<IpPrefix> ipv4 = ownPrefixes(network);
        List<IpPrefix> ipv6 =
                ipv4.stream().map(it -> NodeAddress.container(cluster.id(), it)).toList();
        complete(container, network, publishedPorts(request.path("Options")));
        String routes = routes(gateways.getFirst(), ipv4);
        EndpointOptions options =
                endpointOptions.getOrDefault(endpoint(request), EndpointOptions.DEFAULT);
        if (!options.ipv4Only()) {
            routes += "," + routes(gateways.getLast(), ipv6);
        }
        Map<String, String> names = new LinkedHashMap<>();
        names.put("SrcName", container.interfaceName());
        names.put("DstPrefix", "eth");
        if (!options.interfaceName().isEmpty()) {
            names.put("DstName", options.interfaceName()); // ignored up to Docker 29.7
        }
        // A network that a user has created in Docker on an internal subnet may lack `--internal`.
        String gateway = internal.test(network) ? ",\"DisableGatewayService\":true" : "";
        return "{\"InterfaceName\":%s,\"StaticRoutes\":[%s]%s}"
                .formatted(JsonMapper.shared().writeValueAsString(names), routes, gateway);
    }

    private void complete(
            Container container, ContainerNetwork network, Set<PublishedPortRules.Port> ports) {
        IpAddress address = container.address();
        IpAddress ipv6 = NodeAddress.container(cluster.id(), address);
        List<IpPrefix> subnets = network.prefixes(cluster.id());
        IpPrefix overlay = cluster.network().prefix();
        var rules = ports.isEmpty() ? null : new PublishedPortRules(address, overlay, ports);
        var sandbox = new DockerSandbox(container, ipv6, subnets, ownPrefixes(network), rules);
        if (sandbox.advance() || starting.putIfAbsent(container.name(), sandbox) != null) {
            return;
        }
        background.execute(
                () -> {
                    try {
                        sandbox.poll();
                    } finally {
                        starting.remove(container.name(), sandbox);
                    }
                });
    }

    private static Set<PublishedPortRules.Port> publishedPorts(JsonNode options) {
        Set<PublishedPortRules.Port> ports = new HashSet<>();
        for (JsonNode binding : options.path("com.docker.network.portmap")) {
            int protocol = binding.path("Proto").intValue(0);
            int number = binding.path("Port").intValue(0);
            if ((protocol == TCP || protocol == UDP) && number > 0 && number <= 0xffff) {
                ports.add(new PublishedPortRules.Port(protocol, number));
            }
        }
        return ports;
    }

    /// Docker 28 and later requests the endpoint's information after it has configured the
    /// interface, and before it starts the container's process.
    private String endpointInfo(JsonNode request) {
        DockerSandbox sandbox = starting.get(key(request.path("EndpointID").stringValue("")));
        if (sandbox != null) {
            boolean _ = sandbox.advance();
        }
        return "{\"Value\":{}}";
    }

    /// The prefixes to route for a network. The default network's prefixes omit the last quarter of
    /// the overlay, which holds the isolated networks. Docker refuses to add an address that one of
    /// the container's routes already covers.
    private static List<IpPrefix> ownPrefixes(ContainerNetwork network) {
        IpPrefix all = network.prefix();
        if (network.setAside() == null) {
            return List.of(all);
        }
        IpAddress middle = IpAddress.v4((int) (all.address().low() + all.size() / 2));
        return List.of(
                new IpPrefix(all.address(), all.length() + 1),
                new IpPrefix(middle, all.length() + 2));
    }

    /// An on-link route to the gateway (type 1), and routes through it to the prefixes (type 0).
    private static String routes(IpAddress gateway, List<IpPrefix> prefixes) {
        StringBuilder routes =
                new StringBuilder(
                        "{\"Destination\":\"%s\",\"RouteType\":1}".formatted(IpPrefix.of(gateway)));
        for (IpPrefix prefix : prefixes) {
            routes.append(
                    ",{\"Destination\":\"%s\",\"RouteType\":0,\"NextHop\":\"%s\"}"
                            .formatted(prefix, gateway));
        }
        return routes.toString();
    }

    private String leave(JsonNode request) throws IOException {
        DockerSandbox sandbox = starting.remove(endpoint(request));
        if (sandbox != null) {
            sandbox.cancel();
        }
        attachments.detachLink(endpoint(request));
        return "{}";
    }
}
