// SPDX-License-Identifier: Apache-2.0
package warren.agent.map;

import java.util.HashMap;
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
        Map<Endpoint, Integer> votes = new HashMap<>();
        seen.forEach(each -> votes.merge(each, 1, Integer::sum));
        Endpoint best = null;
        int most = 0;
        for (Endpoint each : seen) {
            int count = votes.getOrDefault(each, 0);
            if (count > most) {
                most = count;
                best = each;
            }
        }
        long ports = votes.keySet().stream().filter(each -> each.address().isV4()).count();
        return best == null || (most == 1 && denied)
                ? null
                : new LocalNat(best, ports > 1, advertised);
    }
}
