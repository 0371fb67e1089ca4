// SPDX-License-Identifier: Apache-2.0
package warren.agent.cni;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.api.CniResponse;
import warren.agent.container.AccessRule;
import warren.control.text.UserText;

/// Implements the [plugin API](https://github.com/containers/netavark/blob/main/plugin-API.md) of
/// Podman's netavark by translating each subcommand into the equivalent CNI call.
record Netavark(Function<CniCall, CniResponse> cni) {
    /// The network option that holds an isolated subnet. Podman stores it and passes it back.
    private static final String SUBNET = "subnet";

    /// @param call with a subcommand as its `CNI_COMMAND`
    CniResponse answer(CniCall call) {
        JsonNode input = call.configuration();
        return switch (call.variables().get("CNI_COMMAND")) {
            case "create" -> create(input);
            case "setup" -> setup(input, call.netns());
            case "teardown" -> call("DEL", input, call.netns());
            case null, default -> cni.apply(call);
        };
    }

    /// With the IPAM driver `none` and no subnet, Podman does not assign addresses itself. It still
    /// passes on those that users request.
    private CniResponse create(JsonNode input) {
        if (input.path("internal").booleanValue(false) || input.path("subnets").size() > 1) {
            return error("a Warren network cannot be internal or have several subnets");
        }
        ObjectNode network = ((ObjectNode) input).deepCopy();
        JsonNode subnet = input.at("/subnets/0/subnet");
        if (subnet.isString()) {
            network.withObject("options").set(SUBNET, subnet);
        }
        network.putArray("subnets");
        network.put("dns_enabled", false).putObject("ipam_options").put("driver", "none");
        CniResponse status =
                call("STATUS", JsonNodeFactory.instance.objectNode().set("network", network), "");
        return status.isDone() ? new CniResponse(true, network.toString()) : status;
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

        CniResponse added = call("ADD", input, netns);
        return added.isDone() ? new CniResponse(true, status(added.json())) : added;
    }

    private CniResponse call(String command, JsonNode input, String netns) {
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
        ObjectNode runtime = configuration.putObject("runtimeConfig");
        runtime.set("ips", options.path("static_ips"));
        runtime.putObject("aliases")
                .set(network.path("name").asString(""), options.path("aliases"));
        // The container's options for this network take precedence over the network's own.
        ObjectNode arguments = configuration.putObject("args");
        network.path("options").forEachEntry(arguments::set);
        arguments.set("cni", options.path("options"));
        CniResponse answer = cni.apply(new CniCall(Map.copyOf(variables), configuration));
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
