// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import warren.control.ConnectionSummary;

/// The union of several lists of recent connections. The lists overlap, so each line keeps its
/// highest figures. Not thread-safe.
final class CollectedConnections {
    private final Map<ConnectionSummary, ConnectionSummary> all =
            new TreeMap<>(ConnectionSummary.ORDER);

    void add(List<ConnectionSummary> next) {
        next.forEach(it -> all.merge(it, it, CollectedConnections::highest));
    }

    private static ConnectionSummary highest(ConnectionSummary old, ConnectionSummary next) {
        Long bytes =
                Stream.of(old.bytes(), next.bytes())
                        .filter(Objects::nonNull)
                        .max(Comparator.naturalOrder())
                        .orElse(null);
        return new ConnectionSummary(
                next.client(),
                next.server(),
                next.network(),
                next.protocol(),
                next.port(),
                next.refused(),
                Math.max(old.connections(), next.connections()),
                bytes);
    }

    List<ConnectionSummary> list() {
        return List.copyOf(all.values());
    }
}
