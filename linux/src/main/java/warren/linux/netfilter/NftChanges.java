// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/// What some transactions have changed in nftables. Immutable.
///
/// @param isStructural whether a table, a base chain or a flowtable has changed, or anything may
///     have changed because events were lost
/// @param isComplete false if events were lost
/// @param places where the changes are, as far as that is known
public record NftChanges(boolean isStructural, boolean isComplete, Set<Place> places) {
    public static final NftChanges NONE = new NftChanges(false, true, Set.of());
    public static final NftChanges UNKNOWN = new NftChanges(true, false, Set.of());

    /// @param family as in [NftChain]; empty for the families that it does not know
    /// @param chain empty if the change is outside the table's chains, as for a set
    public record Place(String family, String table, String chain) {
        public static Place of(NftChain chain) {
            return new Place(chain.family(), chain.table(), chain.name());
        }
    }

    public NftChanges {
        places = Set.copyOf(places);
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /// Whether a change may be at a place that meets the condition.
    public boolean mayAffect(Predicate<Place> condition) {
        return !isComplete || places.stream().anyMatch(condition);
    }

    public NftChanges and(NftChanges other) {
        Set<Place> all = new HashSet<>(places);
        all.addAll(other.places);
        return new NftChanges(
                isStructural || other.isStructural, isComplete && other.isComplete, all);
    }
}
