// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.io.IOException;
import java.util.HashMap;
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

    /// Closes the container's connections to such networks, unless they have an option.
    DockerContainer apply(DockerContainer container) throws IOException {
        Map<String, RuleSetting> options = new HashMap<>(container.options());
        for (DockerContainer.Endpoint endpoint : container.endpoints()) {
            if (!options.containsKey(endpoint.network()) && hasRule(endpoint.networkId())) {
                options.put(endpoint.network(), RuleSetting.onNetwork(endpoint.network()));
            }
        }
        return container.withOptions(options);
    }

    private boolean hasRule(String id) throws IOException {
        Boolean hasRule = known.get(id);
        if (hasRule == null) {
            DockerApi.Response network = docker.get("/networks/" + id);
            if (!network.isSuccess() && network.status() != 404) {
                throw new IOException(network.message());
            }
            hasRule =
                    !RuleSetting.ofLabels(network.body().path("Labels")).equals(RuleSetting.ABSENT);
            known.put(id, hasRule);
        }
        return hasRule;
    }

    /// Forgets all networks, because some may have been removed.
    void clear() {
        known.clear();
    }
}
