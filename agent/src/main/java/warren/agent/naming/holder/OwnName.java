// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;

/// A name of one of this node's sets of data, and what has been decided about it. Immutable.
///
/// @param container the name of a container of the set
/// @param claim null if the name is withheld
/// @param veterans the [DataSet#instance]s for which the claim is [NameClaim#INHERITED]
public record OwnName(
        Slot slot,
        String container,
        ServiceId service,
        @Nullable NameClaim claim,
        Set<String> veterans) {

    /// @param set the [DataSet#id]
    /// @param network the number of the network
    /// @param name in lower case
    public record Slot(String set, int network, String name) {}

    public boolean isHeld() {
        return claim != null && claim.isLive();
    }

    public boolean isWithheld() {
        return claim == null;
    }

    /// The claim, if it is for another Compose service than the set's own; otherwise null.
    @Nullable NameClaim adoption() {
        return claim == null || claim.scope().equals(service) ? null : claim;
    }

    /// The claim of a removed set that had replaced another service, or that served only its own
    /// project; otherwise null.
    @Nullable NameClaim place() {
        return claim != null && !claim.isLive() && (claim.isSeparate() || adoption() != null)
                ? claim
                : null;
    }

    OwnName with(@Nullable NameClaim next) {
        return new OwnName(
                slot,
                container,
                service,
                next,
                next != null && next.isInherited() ? veterans : Set.of());
    }
}
