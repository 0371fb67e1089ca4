// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a name leads to for one source.
///
/// @param dnsName the name under which the source's DNS has the destinations; null if the user
///     has given an address or a node, or a container that the source cannot see
/// @param notes what the user should know about the name
record Destinations(List<Connection> connections, @Nullable String dnsName, List<String> notes) {
    /// For a destination outside the overlay network, which is never tried.
    static Destinations outside(String reason) {
        return new Destinations(
                List.of(),
                null,
                List.of(reason, "Warren tries only addresses in the overlay network"));
    }
}
