// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What the named networks mean for this node's containers and devices. Immutable.
///
/// @param internal the subnets whose containers have no external access
/// @param displaced the networks whose containers are disconnected
public record LocalNetworks(
        List<IpPrefix> internal, List<Displaced> displaced, NetworkRules rules) {
    public static final LocalNetworks NONE =
            new LocalNetworks(List.of(), List.of(), NetworkRules.NONE);

    /// A network that this node has used, and whose subnet belongs to the network `owner`.
    public record Displaced(String name, String owner, IpPrefix subnet) {
        public Diagnosis describe() {
            return ProblemCode.NETWORK_CONFLICT
                    .of("the containers and devices in " + subnet + " are disconnected")
                    .because(
                            "this node has used that subnet for network %s, but the subnet belongs to network %s"
                                    .formatted(name, owner))
                    .fix(
                            "stop those containers, remove those devices, and remove network "
                                    + name
                                    + " if it still exists",
                            "warren network remove --if-needed " + name);
        }
    }

    public boolean isInternal(IpAddress address) {
        return internal.stream().anyMatch(it -> it.contains(address));
    }

    /// Null unless the IPv4 address is in the subnet of a displaced network.
    public @Nullable Displaced displacedAt(IpAddress address) {
        for (Displaced network : displaced) {
            if (network.subnet.contains(address)) {
                return network;
            }
        }
        return null;
    }
}
