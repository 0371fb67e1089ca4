// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/// What some transactions have changed in nftables. Immutable.
///
/// @param places where the changes are, as far as that is known
public record NftChanges(Extent extent, Set<Place> places) {
    public static final NftChanges NONE = new NftChanges(Extent.CONTENT, Set.of());
    public static final NftChanges UNKNOWN = new NftChanges(Extent.UNKNOWN, Set.of());

    /// Each extent includes the ones before it.
    public enum Extent {
        /// Rules, sets and regular chains.
        CONTENT,
        /// Tables, flowtables and new base chains. Recent kernels report the deletion of a base
        /// chain like that of a regular chain.
        STRUCTURE,
        /// Events were lost, so anything may have changed.
        UNKNOWN;

        Extent and(Extent other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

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

    public boolean isComplete() {
        return extent != Extent.UNKNOWN;
    }

    /// Whether the changes may go beyond [Extent#CONTENT].
    public boolean isStructural() {
        return extent != Extent.CONTENT;
    }

    /// Whether a change may be at a place that meets the condition.
    public boolean mayAffect(Predicate<Place> condition) {
        return !isComplete() || places.stream().anyMatch(condition);
    }

    public NftChanges and(NftChanges other) {
        Set<Place> all = new HashSet<>(places);
        all.addAll(other.places);
        return new NftChanges(extent.and(other.extent), all);
    }
}
