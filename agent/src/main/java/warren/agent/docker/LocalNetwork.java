// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import tools.jackson.databind.JsonNode;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.OverlayNetwork;

/// A network in this node's Docker.
///
/// @param subnet the number of the network's isolated subnet; 0 if this is not an isolated Warren
///     network
/// @param managed whether the agent created this Docker network for a named network
record LocalNetwork(String id, String name, int subnet, boolean internal, boolean managed) {
    /// The Docker label of managed networks.
    static final String LABEL = "warren.managed";

    static LocalNetwork of(JsonNode json, OverlayNetwork overlay) {
        boolean ours = json.path("Driver").stringValue("").equals(DockerEngine.NAME);
        String subnet = json.at("/IPAM/Config/0/Subnet").stringValue("");
        return new LocalNetwork(
                json.path("Id").stringValue(""),
                json.path("Name").stringValue(""),
                ours ? overlay.isolatedNumber(subnet) : 0,
                json.path("Internal").booleanValue(false),
                ours && json.path("Labels").has(LABEL));
    }

    boolean matches(NetworkEntry.Definition network) {
        return name.equals(network.name())
                && subnet == network.subnet()
                && internal == network.internal();
    }
}
