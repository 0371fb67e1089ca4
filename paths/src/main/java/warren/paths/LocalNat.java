// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// The NAT between this node and others. Immutable.
///
/// @param outside this node's public endpoint
/// @param symmetric whether it maps a different port for each destination
/// @param advertised whether the endpoint may be published yet. It is published together with this
///     node's relays, so that peers start hole punching through a relay before they send anything
///     there
public record LocalNat(Endpoint outside, boolean symmetric, boolean advertised) {
    /// Picks the endpoint that most members see. Behind a symmetric NAT each sees a different port,
    /// and the first member's wins. A single member is ignored if another contradicts it.
    ///
    /// @param seen this node's endpoint as seen by each member that sees a translated address, in a
    ///     stable order
    /// @param denied whether another member sees one of this host's own addresses
    /// @return null if there is no NAT
    public static @Nullable LocalNat of(List<Endpoint> seen, boolean denied, boolean advertised) {
        if (seen.isEmpty()) {
            return null;
        }
        Map<Endpoint, Integer> votes = new LinkedHashMap<>(); // the first wins a tie
        seen.forEach(each -> votes.merge(each, 1, Integer::sum));
        var best = Collections.max(votes.entrySet(), Map.Entry.comparingByValue());
        long ports = votes.keySet().stream().filter(each -> each.address().isV4()).count();
        return best.getValue() == 1 && denied
                ? null
                : new LocalNat(best.getKey(), ports > 1, advertised);
    }
}
