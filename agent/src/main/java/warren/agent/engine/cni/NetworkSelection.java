// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.engine.cni.CniException.Code;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpPrefix;

/// Decides which of the cluster's networks a runtime's network stands for. Pure.
///
/// A network with the name of an isolated network is that network, or is refused. Any other network
/// is the one that its `subnet` names, or else the default network.
record NetworkSelection(OverlayNetwork overlay, NetworkTable table) {
    static final String SUBNET = "subnet";
    static final String INTERNAL = "internal";

    /// Whether the result for this call can depend on the table.
    static boolean needsTable(CniCall call) {
        return NetworkEntry.isName(call.network()) || call.configuration().has(INTERNAL);
    }

    ContainerNetwork select(CniCall call) throws CniException {
        ContainerNetwork requested = bySubnet(call.configuration().path(SUBNET));
        ContainerNetwork named = byName(call.network());
        if (named != null && requested != null && !named.equals(requested)) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "the cluster's network %s is %s, but this network of that name has the subnet %s"
                            .formatted(call.network(), named, requested),
                    "remove `subnet` from the CNI configuration, or create the Podman network again without --subnet; to keep the subnet, use another name");
        }
        ContainerNetwork network =
                named != null ? named : requested != null ? requested : overlay.common();
        requireInternalIfAsked(call, network);
        return network;
    }

    /// Null if the cluster has never had a network with this name.
    private @Nullable ContainerNetwork byName(String name) throws CniException {
        if (table.get(name) instanceof Definition network) {
            Definition owner = table.conflict(network);
            if (owner != null) {
                throw new CniException(
                        Code.CONFIGURATION,
                        "the network %s is disabled, because %s got its subnet first"
                                .formatted(name, owner.name()),
                        "run `warren status` for the fix");
            }
            return new ContainerNetwork(overlay, network.subnet());
        }
        for (Definition other : table.definitions()) {
            if (other.name().equalsIgnoreCase(name)) {
                throw new CniException(
                        Code.CONFIGURATION,
                        name + " differs only in case from the cluster's network " + other.name(),
                        "call the network " + other.name() + ", or choose a different name");
            }
        }
        if (table.get(name) instanceof Tombstone) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "the isolated network " + name + " was removed from the cluster",
                    "create it again with `warren network create`, or use another name");
        }
        return null;
    }

    /// Null if the configuration has no subnet.
    private @Nullable ContainerNetwork bySubnet(JsonNode subnet) throws CniException {
        if (subnet.isMissingNode()) {
            return null;
        }
        try {
            IpPrefix prefix = IpPrefix.parseExact(subnet.stringValue(""));
            ContainerNetwork network = overlay.around(prefix.address());
            if (network.prefix().equals(prefix)) {
                return network;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, like a valid subnet that is not a Warren network.
        }
        throw new CniException(
                Code.CONFIGURATION,
                "subnet: " + subnet + " is not a Warren network",
                overlay.networks());
    }

    /// The ruleset blocks external access only for the cluster's internal networks.
    private void requireInternalIfAsked(CniCall call, ContainerNetwork network)
            throws CniException {
        JsonNode internal = call.configuration().path(INTERNAL);
        Definition owner = table.owner(network.number());
        if (!internal.isMissingNode()
                && internal.booleanValue(true)
                && (owner == null || !owner.internal())) {
            throw new CniException(
                    Code.UNSUPPORTED_FIELD,
                    "the network %s cannot be internal, because the cluster's network %s is not"
                            .formatted(call.network(), owner == null ? network : owner.name()),
                    "run `warren network create --internal NAME`, and give this network the same name");
        }
    }
}
