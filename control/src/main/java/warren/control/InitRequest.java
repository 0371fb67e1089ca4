// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `warren init`: make this node the first of a new cluster.
///
/// @param name the node's name; null for the host's name
/// @param network the overlay network in CIDR notation; null for a free range
/// @param endpoints `HOST[:PORT]` where other nodes reach this one; empty for the host's own
///     addresses
/// @param allowOverlap whether host routes may overlap the overlay network
public record InitRequest(
        @Nullable String name,
        @Nullable String network,
        List<String> endpoints,
        boolean allowOverlap)
        implements Message {

    public InitRequest {
        endpoints = List.copyOf(endpoints);
    }
}
