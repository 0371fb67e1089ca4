// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import tools.jackson.databind.JsonNode;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.OverlayNetwork;

/// A network in this node's Docker.
///
/// @param subnet the number of the network's isolated subnet; 0 if this is not an isolated Warren
///     network
/// @param managed whether the agent created this Docker network for a named network
/// @param bridge the name that the network's link has if it is a bridge network
record LocalNetwork(
        String id, String name, int subnet, boolean internal, boolean managed, String bridge) {
    /// The Docker label of managed networks.
    static final String LABEL = "warren.managed";

    /// How much of a network's ID the default name of its bridge contains.
    private static final int LINK_ID_LENGTH = 12;

    static LocalNetwork of(JsonNode json, OverlayNetwork overlay) {
        boolean ours = json.path("Driver").stringValue("").equals(DockerEngine.NAME);
        String subnet = json.at("/IPAM/Config/0/Subnet").stringValue("");
        String id = json.path("Id").stringValue("");
        String bridge = json.at("/Options/com.docker.network.bridge.name").stringValue("");
        return new LocalNetwork(
                id,
                json.path("Name").stringValue(""),
                ours ? overlay.isolatedNumber(subnet) : 0,
                json.path("Internal").booleanValue(false),
                ours && json.path("Labels").has(LABEL),
                bridge.isEmpty()
                        ? "br-" + id.substring(0, Math.min(id.length(), LINK_ID_LENGTH))
                        : bridge);
    }

    boolean matches(NetworkEntry.Definition network) {
        return name.equals(network.name())
                && subnet == network.subnet()
                && internal == network.internal();
    }
}
