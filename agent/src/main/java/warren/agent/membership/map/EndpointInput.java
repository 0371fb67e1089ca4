// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.ArrayList;
import java.util.List;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.control.RefusedException;
import warren.control.text.UserText;

/// Validates the underlay endpoints that an operator gives.
public final class EndpointInput {
    private EndpointInput() {}

    public static List<HostPort> parse(List<String> texts, int defaultPort)
            throws RefusedException {
        List<HostPort> endpoints = new ArrayList<>();
        for (String text : texts) {
            try {
                HostPort endpoint = HostPort.parse(UserText.value(text), defaultPort);
                refuseUnreachable(endpoint);
                endpoints.add(endpoint);
            } catch (IllegalArgumentException e) {
                throw RefusedException.of(
                        "not an endpoint: " + e.getMessage(), "write HOST[:PORT]");
            }
        }
        if (endpoints.size() > NodeContent.MAX_ENDPOINTS) {
            throw RefusedException.of(
                    "more than " + NodeContent.MAX_ENDPOINTS + " endpoints", null);
        }
        return endpoints;
    }

    public static void refuseOverlay(HostPort endpoint, ClusterDescriptor cluster)
            throws RefusedException {
        if (endpoint.isLiteral()
                && NodeAddress.inside(cluster).stream()
                        .anyMatch(it -> it.contains(endpoint.address()))) {
            throw RefusedException.of(
                    endpoint.host() + " is inside the overlay network", "use an underlay address");
        }
    }

    private static void refuseUnreachable(HostPort endpoint) throws RefusedException {
        if (endpoint.isLiteral() && HostNetwork.isLocal(endpoint.address().toInetAddress())) {
            throw RefusedException.of(
                    "other machines cannot reach this node at " + endpoint.host(),
                    "use an underlay address, or let Warren detect the endpoints");
        }
    }
}
