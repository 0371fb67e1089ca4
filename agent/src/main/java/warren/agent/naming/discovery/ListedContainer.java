// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import warren.agent.machine.container.Readiness;

/// A container in the API. Immutable.
///
/// @param id Docker's ID, unless another node has a container with the same ID
/// @param node the name of its node
/// @param addresses not empty
record ListedContainer(
        String id,
        String node,
        EncodedDescription description,
        Readiness readiness,
        List<ServedNetworks.Address> addresses) {
    static final String NO_CHECK = "none";

    /// Tells apart the containers that have the same name on different nodes.
    String qualifiedName() {
        return description.decode().name() + "@" + node;
    }

    /// The word that Docker uses.
    String state() {
        return readiness == Readiness.PAUSED ? "paused" : "running";
    }

    /// The word that Docker uses. Docker counts a paused container's health check as failed.
    String health() {
        return switch (readiness) {
            case STARTING, UNHEALTHY -> readiness.label();
            case PAUSED -> description.checked() ? "unhealthy" : NO_CHECK;
            case READY, STOPPING -> description.checked() ? "healthy" : NO_CHECK;
        };
    }

    /// The container's shared labels, with those that this node adds.
    SortedMap<String, String> labels(Description decoded) {
        SortedMap<String, String> labels = new TreeMap<>(decoded.labels());
        // By default, Traefik would publish a container that is shared only for Prometheus.
        if (labels.keySet().stream().noneMatch(it -> it.startsWith("traefik."))) {
            labels.put("traefik.enable", "false");
        }
        // A container must not forge its node, also not as `warren_node`, which Prometheus equates.
        labels.keySet()
                .removeIf(it -> it.startsWith("warren") && it.matches("warren[^A-Za-z0-9]node"));
        labels.put("warren.node", node);
        return labels;
    }
}
