// SPDX-License-Identifier: Apache-2.0
package warren.agent.map;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// The NAT between this node and others. Immutable.
///
/// @param outside this node's endpoint beyond it
/// @param symmetric whether it gives this node another port for each other node
/// @param advertised whether others may know the endpoint yet. They hear it together with this
/// node's
///     relays: then they have it open its NAT before they send anything there
public record LocalNat(Endpoint outside, boolean symmetric, boolean advertised) {
    /// The endpoint is the one that most members see. A symmetric NAT shows each another port; then
    /// it is always the same member's. One member alone is not believed against others.
    ///
    /// @param seen where members see this node that see no address of its own, in their order
    /// @param denied whether another one does see such an address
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
