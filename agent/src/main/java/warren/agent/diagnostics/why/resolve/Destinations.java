// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a name leads to for one source.
///
/// @param dnsName the name under which the source's DNS has the destinations; null if the user
///     has given an address or a node, or a container that the source cannot see
/// @param notes what the user should know about the name
public record Destinations(
        List<Connection> connections, @Nullable String dnsName, List<String> notes) {
    /// Limits the connections from each source, so that its node's response fits in one datagram.
    private static final int MAX_CONNECTIONS = 64;

    public Destinations limited(String name) {
        List<String> all = new ArrayList<>(notes);
        return new Destinations(limit(connections, MAX_CONNECTIONS, name, all), dnsName, all);
    }

    /// Returns the first replicas, and adds a note if there are more.
    public static <T> List<T> limit(List<T> all, int limit, String name, List<String> notes) {
        if (all.size() > limit) {
            notes.add(
                    "only %d of the %d replicas of %s were tested"
                            .formatted(limit, all.size(), name));
        }
        return all.stream().limit(limit).toList();
    }

    /// For a destination outside the overlay network, which is never tried.
    static Destinations outside(String reason) {
        return new Destinations(
                List.of(),
                null,
                List.of(reason, "Warren tries only addresses in the overlay network"));
    }
}
