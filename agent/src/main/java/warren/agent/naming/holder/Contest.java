// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;

/// All claims to one name on one network. Every node draws the same conclusions from the same
/// claims. Immutable.
public record Contest(List<Entry> entries) {
    /// In ascending order. A live claim beats those of a lower standing, whatever their priority.
    public enum Standing {
        WORKER,
        ADMIN,
        /// A worker's own claim to a name that other nodes ignore. It yields to an earlier holder,
        /// but a later one cannot know of it, and so must not take its clients.
        LOCAL;

        /// The standing of this node's claims, by [NameClaim#key].
        ///
        /// @param limits null for an admin
        public static Function<String, Standing> ofOwn(@Nullable WorkerLimits limits) {
            if (limits == null) {
                return _ -> ADMIN;
            }
            List<String> listed = limits.names().stream().map(NameClaim::key).toList();
            return key -> listed.contains(key) ? WORKER : LOCAL;
        }

        /// The standing for a promotion. A container's own unlisted name follows its listed names.
        /// If `cache` is listed, for example, clients are not expected to use `shop-cache-1`.
        ///
        /// @param isTitle whether the name is the container's own
        public Standing forPromotion(boolean isTitle, BooleanSupplier hasListedName) {
            return this == LOCAL && isTitle && hasListedName.getAsBoolean() ? WORKER : this;
        }

        public static Standing ofOther(boolean isWorker) {
            return isWorker ? WORKER : ADMIN;
        }
    }

    public record Entry(NodeId node, Standing standing, NameClaim claim) {
        public boolean isAdmin() {
            return standing == Standing.ADMIN;
        }

        boolean outranks(Entry other) {
            int byStanding = standing.compareTo(other.standing);
            if (byStanding != 0 && (byStanding > 0 ? this : other).claim.isLive()) {
                return byStanding > 0;
            }
            if (byStanding != 0
                    && (standing == Standing.LOCAL || other.standing == Standing.LOCAL)) {
                return byStanding > 0 ? hides(other) : !other.hides(this);
            }
            int byPriority = Long.compare(claim.priority(), other.claim.priority());
            return byPriority > 0
                    || (byPriority == 0 && !claim.isInherited() && node.compareTo(other.node) < 0);
        }

        /// Whether this entry releases a `LOCAL` claim, and `other` is another node's claim that is
        /// no newer. That node never hears of the release, but recreating the worker's container
        /// must not send the worker's clients to other data.
        boolean hides(Entry other) {
            return standing == Standing.LOCAL
                    && !claim.isLive()
                    && other.standing != Standing.LOCAL
                    && claim.priority() >= other.claim.priority();
        }

        /// Whether this release [#hides] another project's set from the clients outside that
        /// project.
        boolean confines(Entry other) {
            return hides(other)
                    && !claim.isSeparate()
                    && claim.scope().isNamesakeOf(other.claim.scope());
        }

        /// A worker could name any project, so its project never lets it hold a name beside an
        /// admin.
        public boolean competesWith(ServiceId scope) {
            return standing == Standing.WORKER || claim.competesWith(scope);
        }

        /// Whether the two claims cannot both hold the name.
        boolean competesWith(Entry other) {
            return standing == Standing.WORKER
                    || other.standing == Standing.WORKER
                    || (competesWith(other.claim.scope()) && other.competesWith(claim.scope()));
        }
    }

    Contest with(Entry added) {
        return new Contest(Stream.concat(entries.stream(), Stream.of(added)).toList());
    }

    Contest without(Standing standing) {
        return new Contest(entries.stream().filter(it -> it.standing != standing).toList());
    }

    boolean isBeaten(Entry entry) {
        return entries.stream().anyMatch(it -> it.competesWith(entry) && it.outranks(entry));
    }

    /// The claims that hold the name, for all clients or for one project.
    public List<Entry> holders() {
        return entries.stream().filter(it -> it.claim.isLive() && !isBeaten(it)).toList();
    }

    /// Whether a container on an admin holds the name, which no worker's container may then share.
    public boolean isHeldByAdmin() {
        return without(Standing.LOCAL).holders().stream().anyMatch(Entry::isAdmin);
    }

    /// The holders that keep a set with this scope from the name.
    public List<Entry> rivals(ServiceId scope) {
        return holders().stream().filter(it -> it.competesWith(scope)).toList();
    }

    /// The same for a set whose claim may be [NameClaim#isSeparate]. A worker's set competes with
    /// every holder.
    List<Entry> rivals(Standing own, ServiceId scope, boolean isSeparate) {
        return own == Standing.WORKER
                ? holders()
                : rivals(scope).stream()
                        .filter(
                                it ->
                                        it.standing == Standing.WORKER
                                                || NameClaim.competes(
                                                        scope, isSeparate, it.claim.scope()))
                        .toList();
    }

    /// The holders of other projects that have the same service.
    List<Entry> namesakes(ServiceId scope) {
        return holders().stream().filter(it -> it.claim.scope().isNamesakeOf(scope)).toList();
    }

    /// Whether a holder must leave the clients outside its project to another project. If two
    /// projects already shared the name at the upgrade, neither is known to be right.
    boolean isConfined(Entry holder) {
        return holder.claim.kind() == NameClaim.Kind.PROJECT
                || entries.stream().anyMatch(it -> it.confines(holder))
                || namesakes(holder.claim.scope()).stream()
                        .anyMatch(
                                it ->
                                        (it.claim.kind() == NameClaim.Kind.ALL
                                                        && it.outranks(holder))
                                                || (it.claim.isInherited()
                                                        && holder.claim.isInherited()));
    }

    /// The claims to whose containers the name leads.
    ///
    /// @param project the hash of the client's Compose project; empty if it has none
    /// @param service that project's service with this name; [ServiceId#NONE] if it has none. A
    ///     project with such a service never reaches data outside the project
    public List<Entry> holdersFor(String project, ServiceId service) {
        List<Entry> holders = holders();
        List<Entry> own =
                holders.stream()
                        .filter(
                                it ->
                                        !project.isEmpty()
                                                && it.claim.scope().project().equals(project))
                        .toList();
        return own.isEmpty() && service.equals(ServiceId.NONE)
                ? holders.stream().filter(it -> !isConfined(it)).toList()
                : own;
    }

    /// Whether the name leads to a container that publishes it. The container's node withdraws a
    /// name that it has lost, but only once that node runs and has heard of the winner.
    ///
    /// @param service the Compose service for which the container has the name
    /// @param makesClaims false if the container's node is on 0.3.0
    /// @param holders the result of [#holdersFor] for the client
    public boolean leadsTo(
            NodeId node, ServiceId service, boolean makesClaims, List<Entry> holders) {
        if (!makesClaims) {
            return rivals(service).stream().allMatch(it -> it.claim.isInherited());
        }
        List<Entry> onNode =
                entries.stream()
                        .filter(
                                it ->
                                        it.node.equals(node)
                                                && it.claim.isLive()
                                                && it.competesWith(service))
                        .toList();
        List<Entry> exact = onNode.stream().filter(it -> it.claim.scope().equals(service)).toList();
        if (!exact.isEmpty()) {
            return !Collections.disjoint(exact, holders);
        }
        // Without a claim, a service with this name keeps no data. Any other container may belong
        // to any of its node's claims.
        return onNode.stream()
                .allMatch(
                        it -> NameClaim.isNameOf(it.claim.key(), service) || holders.contains(it));
    }
}
