// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.naming.discovery.ShareLabel;

/// The Docker Engine API. Thread-safe. Calls block, up to a timeout.
interface DockerApi {
    /// @param status the HTTP status code
    /// @param body a missing node if the response has no body
    record Response(int status, JsonNode body) {
        boolean isSuccess() {
            return status / 100 == 2;
        }

        /// Docker's error message.
        String message() {
            return body.path("message").stringValue("HTTP status " + status);
        }
    }

    /// An open event stream. Closing it from any thread makes [#next] throw.
    interface Events extends Closeable {
        /// Blocks until the next event, and throws when the stream ends.
        DockerEvent next() throws IOException;
    }

    /// Identifies the running Docker daemons without connecting, because under socket activation a
    /// connection would start a daemon. A daemon has a new identifier after each start.
    Set<String> daemons() throws IOException;

    Events events() throws IOException;

    /// @param body JSON, or empty
    /// @return the response, with only the fields that [DockerFields] selects
    Response request(String method, String path, String body) throws IOException;

    /// Inspects a shared container. Its description stays empty without [ShareConsent].
    DescriptionState describe(String id, ShareLabel share) throws IOException;

    default Response get(String path) throws IOException {
        return request("GET", path, "");
    }

    /// @param what the plural of the listed objects, for the error message
    private JsonNode list(String path, String what) throws IOException {
        Response all = get(path);
        if (!all.isSuccess()) {
            throw new IOException("cannot list Docker's " + what + ": " + all.message());
        }
        return all.body();
    }

    /// The IDs of the networks that use Warren's driver, by name.
    default Map<String, String> warrenNetworks() throws IOException {
        Map<String, String> ids = new LinkedHashMap<>();
        for (JsonNode network : networks()) {
            if (network.path("Driver").stringValue("").equals(DockerEngine.NAME)) {
                ids.put(network.path("Name").stringValue(""), network.path("Id").stringValue(""));
            }
        }
        return ids;
    }

    /// The networks of all drivers.
    default JsonNode networks() throws IOException {
        return list("/networks", "networks");
    }

    /// All containers, including those that are stopped.
    default JsonNode containers() throws IOException {
        return list("/containers/json?all=true", "containers");
    }
}
