// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// A connection that a container had when this node left its cluster. Docker keeps such a
/// connection in the container's configuration, but it no longer works. Immutable.
///
/// @param settings what `docker network connect` needs to repeat the connection, as JSON
record Reconnection(String id, String name, String network, String settings) {
    /// The settings that a user has chosen; Docker reports the other fields of an endpoint.
    private static final List<String> SETTINGS =
            List.of("Aliases", "Links", "DriverOpts", "IPAMConfig", "GwPriority", "MacAddress");

    /// @param inspect the result of `docker inspect`
    static Reconnection of(JsonNode inspect, String network) {
        JsonNode endpoint = inspect.at("/NetworkSettings/Networks").path(network);
        ObjectNode settings = JsonMapper.shared().createObjectNode();
        SETTINGS.stream()
                .filter(endpoint::hasNonNull)
                .forEach(it -> settings.set(it, endpoint.path(it)));
        if (DockerPlugin.isOwnMac(endpoint.path("MacAddress").stringValue(""))) {
            settings.remove("MacAddress");
        }
        return new Reconnection(
                inspect.path("Id").stringValue(""),
                DockerContainer.parse(inspect).name(),
                network,
                settings.toString());
    }

    boolean isOf(Reconnection other) {
        return id.equals(other.id) && network.equals(other.network);
    }

    /// Does nothing if Docker has already dropped the connection.
    void disconnect(DockerApi docker) throws IOException {
        DockerApi.Response _ = post(docker, "disconnect", request().put("Force", true));
    }

    DockerApi.Response connect(DockerApi docker) throws IOException {
        return post(
                docker,
                "connect",
                request().set("EndpointConfig", JsonMapper.shared().readTree(settings)));
    }

    private ObjectNode request() {
        return JsonMapper.shared().createObjectNode().put("Container", id);
    }

    private DockerApi.Response post(DockerApi docker, String action, ObjectNode body)
            throws IOException {
        String name = URLEncoder.encode(network, StandardCharsets.UTF_8).replace("+", "%20");
        return docker.request("POST", "/networks/" + name + "/" + action, body.toString());
    }
}
