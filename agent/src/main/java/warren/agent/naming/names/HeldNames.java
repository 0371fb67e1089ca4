// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.EngineContents;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.NameReplica;
import warren.agent.naming.holder.NameHolders;
import warren.agent.naming.holder.OwnName;
import warren.agent.naming.holder.Succession;
import warren.control.Diagnosis;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.net.IpAddress;

/// Connects this node's [NameHolders] with the cluster: shows them the other nodes' claims, reports
/// their conflicts, and carries out `warren promote`. Not thread-safe, except where noted.
final class HeldNames {
    private final LiveMap map;
    private final NameReplica gossip;
    private final Supplier<KnownClaims> knownClaims;
    private final NameHolders holders;
    private volatile boolean hasData;
    private volatile List<NameConflicts.Conflict> conflicts = List.of();

    /// The [NameTable#version] that the holders have last seen.
    private long decidedVersion;

    HeldNames(NodeCore core, Supplier<KnownClaims> knownClaims) {
        this.map = core.map();
        this.gossip = core.gossip().names();
        this.knownClaims = knownClaims;
        this.holders = new NameHolders(core);
    }

    /// Whether any container on this node keeps data, or still claims a name. Thread-safe.
    boolean hasData() {
        return hasData;
    }

    /// The conflicts that the last [#decide] has found. Thread-safe.
    List<Diagnosis> conflicts() {
        return conflicts.stream().map(NameConflicts.Conflict::problem).toList();
    }

    /// The same for one name and one kind of problem. Thread-safe.
    List<Diagnosis> conflicts(String name, ProblemCode code) {
        return conflicts.stream()
                .filter(it -> it.names().contains(name))
                .map(NameConflicts.Conflict::problem)
                .filter(code::matches)
                .toList();
    }

    /// See [NameHolders#isWaiting]. Thread-safe.
    boolean isWaiting() {
        return holders.isWaiting();
    }

    /// What this node has to publish after the last [#decide].
    ///
    /// @param reservations see [ReservedServices#markers]
    OwnMarkers markers(Set<String> reservations, Set<IpAddress> ipv4Only) {
        Set<String> services = new LinkedHashSet<>(reservations);
        holders.adoptedServices().forEach(it -> services.add(ServiceMarker.reservation(it)));
        List<String> others =
                Stream.concat(holders.markers(false).stream(), services.stream()).toList();
        return new OwnMarkers(
                holders.markers(true), holders.adoptions(), others, holders.withheld(), ipv4Only);
    }

    /// See [NameHolders#endConnections].
    void endConnections() {
        holders.endConnections();
    }

    /// See [NameHolders#removed].
    void removed(String container) {
        holders.removed(container, knownClaims.get());
    }

    /// Lets time pass, and returns whether to [#decide] again although no container has changed.
    boolean poll() {
        boolean isDue = holders.poll(hasCaughtUp());
        return hasData && (isDue || knownClaims.get().table().version() != decidedVersion);
    }

    /// Decides which of these containers hold their names.
    void decide(List<Container> containers, EngineContents contents) {
        if (!holders.isEmpty() || containers.stream().anyMatch(it -> it.names().data().exists())) {
            boolean _ = holders.poll(hasCaughtUp()); // before the claims are read
            KnownClaims claims = knownClaims.get();
            decidedVersion = claims.table().version();
            holders.update(containers, contents, claims);
            conflicts = new NameConflicts(claims.table(), claims.map()).of(holders, claims);
        }
        hasData = !holders.isEmpty();
    }

    private boolean hasCaughtUp() {
        return gossip.isConfirmed() || map.get().peers().isEmpty();
    }

    /// Gives a set of data its names. Call [#decide] before and after.
    Promotion promote(PromoteRequest request) throws IOException {
        String wanted = request.name();
        List<OwnName> set = holders.find(wanted);
        KnownClaims claims = knownClaims.get();
        var report = new NameConflicts(claims.table(), claims.map());
        if (set.isEmpty()) {
            throw report.nothingToPromote(wanted).refusal();
        }
        List<Succession> steps = holders.planPromotion(set, request, claims, map.get()::name);
        Promotion result = report.promotion(steps, set.stream().anyMatch(holders::isRunning));
        holders.promote(steps, claims);
        return result;
    }
}
