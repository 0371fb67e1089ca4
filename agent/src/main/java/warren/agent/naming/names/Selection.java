// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Readiness;
import warren.net.IpAddress;

/// Which replicas of a service get traffic. No selection is empty unless there is no replica, so
/// the only replica of a service is used in any state.
public enum Selection {
    /// The best rank.
    BEST,
    /// Like [#BEST], but a client that is one of the replicas also sees its starting peers.
    BEST_AND_PEERS,
    /// The replicas of the best rank on this node, or else that whole rank.
    NEAREST,
    /// For a proxy that checks health itself: the starting and unhealthy replicas, and the best
    /// rank among the others.
    BEST_AND_UNREADY,
    /// The replicas that can finish what they have begun: the best rank, and all that are ready or
    /// draining.
    SERVING,

    /// Every replica that this node can reach.
    ALL,
    /// Like [#ALL], with the replicas on unreachable nodes. Only diagnostics use this selection.
    EVERY;

    /// The same selection, but a client that is a replica does not see its starting peers.
    public Selection withoutPeers() {
        return this == BEST_AND_PEERS ? BEST : this;
    }

    /// Keeps the order of the replicas.
    ///
    /// @param client the address of the container that asks; null for any other client
    public List<IpAddress> select(List<Replica> replicas, @Nullable IpAddress client) {
        return replicas.stream().filter(among(replicas, client)).map(Replica::address).toList();
    }

    /// Tests whether one of the replicas is selected.
    public Predicate<Replica> among(List<Replica> replicas, @Nullable IpAddress client) {
        Predicate<Replica> isBest = bestOf(replicas.stream());
        Predicate<Replica> isUnready = it -> it.rank() == Rank.UNREADY;
        return switch (this) {
            case BEST -> isBest;
            case BEST_AND_PEERS -> isBest.or(peersOf(client, replicas));
            case NEAREST ->
                    replicas.stream().anyMatch(isBest.and(Replica::local))
                            ? isBest.and(Replica::local)
                            : isBest;
            case BEST_AND_UNREADY ->
                    isUnready.or(bestOf(replicas.stream().filter(isUnready.negate())));
            case SERVING ->
                    isBest.or(
                            it ->
                                    it.rank()
                                            .isWithin(
                                                    it.state() == Readiness.STOPPING
                                                            ? Rank.LEAVING
                                                            : Rank.UNMONITORED));
            case ALL -> isBest.or(it -> it.rank().isWithin(Rank.LEAVING));
            case EVERY -> isBest.or(it -> it.rank() != Rank.NODE);
        };
    }

    private static Predicate<Replica> bestOf(Stream<Replica> replicas) {
        Rank best = replicas.map(Replica::rank).min(Rank::compareTo).orElse(Rank.READY);
        return it -> it.rank() == best;
    }

    /// The members of a cluster such as etcd become healthy only after they have found each other.
    private static Predicate<Replica> peersOf(@Nullable IpAddress client, List<Replica> replicas) {
        Rank own =
                replicas.stream()
                        .filter(it -> it.address().equals(client))
                        .max(Comparator.comparing(Replica::local)) // in an address conflict
                        .map(Replica::rank)
                        .orElse(null);
        return it ->
                it.rank().isWithin(Rank.UNREADY)
                        && (own == Rank.UNREADY
                                || (own == Rank.READY && it.state() == Readiness.STARTING));
    }
}
