// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.api.CniResponse;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.PortMapping;
import warren.control.text.NameList;
import warren.control.text.UserText;

/// Implements the [plugin API](https://github.com/containers/netavark/blob/main/plugin-API.md) of
/// Podman's netavark by translating each subcommand into the equivalent CNI call.
///
/// @param select returns the isolated subnet of a call's network as its text; empty for the default
///     network
/// @param root the root of the host's file system
record Netavark(
        Function<CniCall, CniResponse> cni, Function<CniCall, CniResponse> select, Path root) {
    /// The network option that holds an isolated subnet. Podman stores it and passes it back.
    private static final String SUBNET = NetworkSelection.SUBNET;

    /// Podman's default `network_config_dir`.
    private static final String NETWORKS = "etc/containers/networks";

    static boolean isSubcommand(CniCall call) {
        return List.of("create", "setup", "teardown")
                .contains(call.variables().getOrDefault("CNI_COMMAND", ""));
    }

    /// @param call with a subcommand as its `CNI_COMMAND`
    CniResponse answer(CniCall call) {
        JsonNode input = call.configuration();
        return switch (call.variables().get("CNI_COMMAND")) {
            case "create" -> create(input);
            case "setup" -> setup(input, call.netns());
            case null, default -> call(cni, "DEL", input, call.netns());
        };
    }

    /// With the IPAM driver `none` and no subnet, Podman does not assign addresses itself. It still
    /// passes on those that users request.
    private CniResponse create(JsonNode input) {
        String unsupported = unsupported(input, input.path("labels"));
        if (unsupported != null) {
            return error(unsupported);
        }
        ObjectNode network = ((ObjectNode) input).deepCopy();
        JsonNode subnet = input.at("/subnets/0/subnet");
        if (subnet.isString()) {
            if (input.path("options").has(SUBNET)
                    && !input.path("options").path(SUBNET).equals(subnet)) {
                return error("--subnet and the option subnet differ");
            }
            options(network).set(SUBNET, subnet);
        }
        network.putArray("subnets");
        network.put("dns_enabled", false).putObject("ipam_options").put("driver", "none");
        JsonNode request = JsonNodeFactory.instance.objectNode().set("network", network);
        CniResponse status = call(cni, "STATUS", request, "");
        CniResponse selected = status.isDone() ? call(select, "STATUS", request, "") : status;
        if (!selected.isDone()) {
            return selected;
        }
        // The stored subnet keeps the network isolated in a cluster or a release without its name.
        if (!selected.json().isEmpty()) {
            options(network).put(SUBNET, selected.json());
        }
        return new CniResponse(true, network.toString());
    }

    private static ObjectNode options(ObjectNode network) {
        return network.path("options") instanceof ObjectNode options
                ? options
                : network.putObject("options");
    }

    /// Describes a setting of the network that Warren would not enforce; null if there is none.
    private static @Nullable String unsupported(JsonNode network, JsonNode labels) {
        if (network.path("subnets").size() > 1) {
            return "a Warren network cannot have several subnets";
        }
        if (!network.at("/subnets/0/lease_range").isEmpty() || !network.path("routes").isEmpty()) {
            return "a Warren network supports neither --ip-range nor --route";
        }
        String label = StrayKeys.findLabel(labels);
        if (label != null) {
            return "the network's label \"%s\" has no effect; create the network with --opt %s=RULE instead"
                    .formatted(label, AccessRule.OPTION);
        }
        return unknownOption(
                network.path("options"),
                List.of(AccessRule.OPTION, DataSet.OPTION, SUBNET),
                "network");
    }

    private static @Nullable String unknownOption(JsonNode options, List<String> known, String of) {
        return options.propertyNames().stream()
                .filter(it -> !known.contains(it))
                .map(
                        it ->
                                "unknown option \"%s\" of the %s; Warren supports only %s"
                                        .formatted(it, of, NameList.all(known)))
                .findFirst()
                .orElse(null);
    }

    private CniResponse setup(JsonNode input, String netns) {
        JsonNode options = input.at("/network_options/options");
        if (options.has(AccessRule.OPTION)
                && options.valueStream().anyMatch(it -> it.stringValue("").isEmpty())) {
            return error(
                    "an option has no value; Podman splits options at commas, so separate the entries of "
                            + AccessRule.OPTION
                            + " with spaces");
        }
        String unsupported;
        try {
            unsupported = unsupported(input.path("network"), storedLabels(input.path("network")));
        } catch (IOException e) {
            return error("cannot read the Podman network's labels: " + e);
        }
        if (unsupported == null) {
            unsupported =
                    unknownOption(options, List.of(AccessRule.OPTION, DataSet.OPTION), "container");
        }
        if (unsupported != null) {
            return error(unsupported);
        }
        List<PortMapping> ports;
        try {
            ports = PortMapping.parseAll(input.path("port_mappings"));
        } catch (IllegalArgumentException e) {
            return error("cannot publish a port: " + e.getMessage());
        }
        CniResponse added = call(it -> cni.apply(it.publishing(ports)), "ADD", input, netns);
        return added.isDone() ? new CniResponse(true, status(added.json())) : added;
    }

    /// Netavark leaves a network's labels out of `setup`, and earlier releases accepted any label.
    private JsonNode storedLabels(JsonNode network) throws IOException {
        String name = network.path("name").stringValue("");
        if (network.has("labels") || !CniCall.isName(name)) {
            return network.path("labels");
        }
        Path file = root.resolve(NETWORKS).resolve(name + ".json");
        return ConfigurationDirectory.parse(ConfigurationDirectory.read(file)).path("labels");
    }

    private static CniResponse call(
            Function<CniCall, CniResponse> handler, String command, JsonNode input, String netns) {
        JsonNode network = input.path("network");
        JsonNode options = input.path("network_options");
        Map<String, String> variables = new HashMap<>();
        variables.put("CNI_COMMAND", command);
        variables.put("CNI_CONTAINERID", input.path("container_id").asString(""));
        variables.put("CNI_NETNS", netns);
        variables.put("CNI_IFNAME", options.path("interface_name").asString(""));
        variables.put("CNI_ARGS", "K8S_POD_NAME=" + input.path("container_name").asString(""));
        ObjectNode configuration = JsonNodeFactory.instance.objectNode();
        configuration.put("cniVersion", CniCall.VERSIONS.getLast());
        configuration.set("name", network.path("name"));
        if (network.path("options").has(SUBNET)) {
            configuration.set(SUBNET, network.path("options").path(SUBNET));
        }
        if (network.path(NetworkSelection.INTERNAL).booleanValue(false)) {
            configuration.put(NetworkSelection.INTERNAL, true);
        }
        ObjectNode runtime = configuration.putObject("runtimeConfig");
        runtime.set("ips", options.path("static_ips"));
        runtime.putObject("aliases")
                .set(network.path("name").asString(""), options.path("aliases"));
        // The container's options for this network take precedence over the network's own.
        ObjectNode arguments = configuration.putObject("args");
        network.path("options").forEachEntry(arguments::set);
        arguments.remove(SUBNET);
        arguments.set("cni", options.path("options"));
        CniResponse answer = handler.apply(new CniCall(Map.copyOf(variables), configuration));
        if (answer.isDone()) {
            return answer;
        }
        JsonNode error = JsonMapper.shared().readTree(answer.json());
        String details = error.path("details").asString("");
        return error(error.path("msg").asString("") + (details.isEmpty() ? "" : ": " + details));
    }

    private static CniResponse error(String message) {
        ObjectNode error =
                JsonNodeFactory.instance.objectNode().put("error", UserText.shorten(message));
        return new CniResponse(false, error.toString());
    }

    /// @param result of `ADD`
    private static String status(String result) {
        JsonNode added = JsonMapper.shared().readTree(result);
        JsonNode inside = added.at("/interfaces/1"); // the first is the veth's host end
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        status.set("dns_server_ips", added.at("/dns/nameservers"));
        status.set("dns_search_domains", added.at("/dns/search"));
        ArrayNode subnets =
                status.putObject("interfaces")
                        .putObject(inside.path("name").asString())
                        .put("mac_address", inside.path("mac").asString())
                        .putArray("subnets");
        for (JsonNode ip : added.path("ips")) {
            ObjectNode subnet = subnets.addObject();
            subnet.set("ipnet", ip.path("address"));
            subnet.set("gateway", ip.path("gateway"));
        }
        return status.toString();
    }
}
