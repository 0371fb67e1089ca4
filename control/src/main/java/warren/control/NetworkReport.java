// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to `warren network`.
///
/// @param networks all named networks, or the one that was created or removed
/// @param outdated the members whose release is too old for this cluster
public record NetworkReport(List<Network> networks, List<NodeRef> outdated) implements Message {
    public NetworkReport {
        networks = List.copyOf(networks);
        outdated = List.copyOf(outdated);
    }

    /// A named network.
    ///
    /// @param name its name in Docker
    /// @param subnet in CIDR notation
    /// @param internal whether Docker gives the containers no external access
    /// @param problem why it is not usable on this node; null if nothing is wrong
    public record Network(String name, String subnet, boolean internal, @Nullable String problem) {}
}
