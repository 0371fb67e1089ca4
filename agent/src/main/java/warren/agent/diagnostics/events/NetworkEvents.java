// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.node.OverlayNetwork;
import warren.control.Event;

/// Describes the changes of networks and their rules. Pure.
final class NetworkEvents {
    private NetworkEvents() {}

    /// The event has no cause, because the entries of the network table are not signed.
    ///
    /// @param before the entry with the same key; null if there was none
    /// @return null if the new entry has the same effect
    static @Nullable Event of(
            @Nullable NetworkEntry before,
            NetworkEntry after,
            OverlayNetwork overlay,
            Instant now) {
        return switch (after) {
            case Definition it
                    when before instanceof Definition old
                            && old.subnet() == it.subnet()
                            && old.internal() == it.internal() ->
                    null;
            case Definition it ->
                    Event.of(now, Event.Kind.NETWORK_CREATED, it.name())
                            .withAddress(it.prefix(overlay))
                            .withDetail(it.internal() ? "internal" : null);
            case Rule it when before instanceof Rule old && old.allow().equals(it.allow()) -> null;
            case Rule it ->
                    Event.of(now, Event.Kind.RULE_SET, it.name())
                            .onNetwork(it.network())
                            .withDetail(it.allow());
            case Tombstone _ when before instanceof Rule old ->
                    Event.of(now, Event.Kind.RULE_REMOVED, old.name()).onNetwork(old.network());
            case Tombstone _ when before instanceof Definition old ->
                    Event.of(now, Event.Kind.NETWORK_REMOVED, old.name());
            case Tombstone _, Reservation _ -> null;
        };
    }
}
