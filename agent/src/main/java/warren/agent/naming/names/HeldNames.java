// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.EngineContents;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.NameReplica;
import warren.agent.naming.holder.NameHolders;
import warren.agent.naming.holder.OwnName;
import warren.agent.naming.holder.Succession;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.control.RefusedException;

/// Connects this node's [NameHolders] with the cluster: shows them the other nodes' claims, reports
/// their conflicts, and carries out `warren promote`. Not thread-safe, except where noted.
final class HeldNames {
    private final LiveMap map;
    private final NameReplica gossip;
    private final Supplier<KnownClaims> knownClaims;
    private final NameHolders holders;
    private volatile boolean hasData;
    private volatile List<Diagnosis> conflicts = List.of();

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
        return conflicts;
    }

    NameHolders holders() {
        return holders;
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
        String project = request.project();
        if (project != null && !claims.table().hasProject(NamedAddress.ofTitle(project))) {
            throw RefusedException.of(
                    "no node has a container of the Compose project " + project,
                    "see `docker compose ls --all`");
        }
        List<Succession> steps = holders.planPromotion(set, request, claims);
        Promotion result = report.promotion(steps, set.stream().anyMatch(holders::isRunning));
        holders.promote(steps, claims);
        return result;
    }
}
