// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Finds access rules that a user has put into the labels of a Docker network. Docker does not pass
/// those labels to the driver, so the driver cannot refuse the network. Thread-safe.
final class NetworkLabels {
    private final DockerApi docker;

    /// Whether a network has such a label, by ID. Docker never changes a network's labels.
    private final Map<String, Boolean> known = new ConcurrentHashMap<>();

    NetworkLabels(DockerApi docker) {
        this.docker = docker;
    }

    /// Marks the container's endpoints on networks whose labels may be meant to restrict access.
    DockerContainer mark(DockerContainer container) throws IOException {
        List<DockerContainer.Endpoint> all = new ArrayList<>();
        for (DockerContainer.Endpoint endpoint : container.endpoints()) {
            all.add(restricts(endpoint.networkId()) ? endpoint.onNetworkWithRule() : endpoint);
        }
        return container.with(all);
    }

    private boolean restricts(String id) throws IOException {
        Boolean restricts = known.get(id);
        if (restricts == null) {
            DockerApi.Response network = docker.get("/networks/" + id);
            if (!network.isSuccess()) {
                throw new IOException(network.message());
            }
            restricts = RuleSetting.ofLabels(network.body().path("Labels")).restricts();
            known.put(id, restricts);
        }
        return restricts;
    }

    /// Forgets all networks, because some may have been removed.
    void clear() {
        known.clear();
    }
}
