// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NamedAddress;
import warren.control.PromoteRequest;
import warren.control.RefusedException;

/// What `warren promote` does with one name of a set. Immutable.
///
/// @param scope the Compose service whose place the set takes. The same service of other projects
/// keeps the name
/// @param kind changes only at the operator's request, so that the command never redirects the
/// clients of another project by itself
/// @param isSeparate see [NameClaim#isSeparate]
/// @param displaced the claims that lose
public record Succession(
        OwnName name,
        ServiceId scope,
        NameClaim.Kind kind,
        boolean isSeparate,
        List<Contest.Entry> displaced) {

    /// @param others the claims of the other sets on listed nodes
    /// @param former see [Arbiter#formerRivals]
    /// @throws RefusedException if the request does not say whose clients the set should take
    static Succession of(
            OwnName name,
            Contest others,
            List<Contest.Entry> former,
            ClusterClaims cluster,
            PromoteRequest request)
            throws RefusedException {
        NameClaim held = name.isHeld() ? name.claim() : null;
        NameClaim known = name.isHeld() ? held : name.place();
        ServiceId scope =
                known == null || request.project() != null
                        ? scope(name, others, former, cluster, request)
                        : known.scope();
        // A worker's claim has lost to a set that holds the name.
        List<Contest.Entry> rivals =
                (held == null ? others : others.without(Contest.Standing.WORKER)).rivals(scope);
        boolean staysInProject = request.project() != null || isServiceName(name);
        // A set on a worker has further obstacles, which the caller checks.
        if (!request.allClients()
                && rivals.stream()
                        .map(it -> Obstacle.of(it, Contest.Standing.ADMIN, scope, staysInProject))
                        .anyMatch(Obstacle.OTHER_CLIENTS::equals)) {
            throw HolderProblems.heldForOtherClients(name.slot().name()).refusal();
        }
        if (!request.allClients()
                && (held == null
                        ? staysSeparate(name, scope, rivals, request)
                        : held.isSeparate())) {
            return new Succession(
                    name,
                    scope,
                    NameClaim.Kind.PROJECT,
                    true,
                    others.rivals(Contest.Standing.ADMIN, scope, true));
        }
        boolean forAll =
                held == null
                        ? takesAllClients(scope, rivals, others)
                        : held.kind() == NameClaim.Kind.ALL;
        return new Succession(
                name,
                scope,
                forAll || request.allClients() ? NameClaim.Kind.ALL : NameClaim.Kind.PROJECT,
                false,
                rivals);
    }

    /// A Compose service may be the successor of a holder outside Compose, or an unrelated database
    /// with the same name. Only the operator knows which.
    private static boolean staysSeparate(
            OwnName name, ServiceId scope, List<Contest.Entry> rivals, PromoteRequest request)
            throws RefusedException {
        if (rivals.stream().anyMatch(it -> it.claim().isSeparate())) {
            return true;
        }
        if (scope.equals(ServiceId.NONE)
                || rivals.stream().noneMatch(it -> it.claim().scope().equals(ServiceId.NONE))) {
            return false;
        }
        if (request.project() == null && isServiceName(name)) {
            throw HolderProblems.heldOutsideCompose(name.container(), name.slot().name()).refusal();
        }
        return request.project() != null;
    }

    private static boolean isServiceName(OwnName name) {
        return NameClaim.isNameOf(NameClaim.key(name.slot().name()), name.service());
    }

    /// A successor gets the clients of the sets that it displaces. Without such sets, it gets all
    /// clients unless another project has the same service.
    private static boolean takesAllClients(
            ServiceId scope, List<Contest.Entry> displaced, Contest others) {
        return displaced.isEmpty()
                ? others.namesakes(scope).isEmpty()
                : displaced.stream().anyMatch(it -> it.claim().kind() == NameClaim.Kind.ALL);
    }

    private static ServiceId scope(
            OwnName name,
            Contest others,
            List<Contest.Entry> former,
            ClusterClaims cluster,
            PromoteRequest request)
            throws RefusedException {
        ServiceId own = name.service();
        OwnName.Slot slot = name.slot();
        String project = request.project();
        if (isServiceName(name)) {
            return own;
        }
        if (project != null && cluster.hasService(NamedAddress.ofTitle(project), slot.name())) {
            return ServiceId.hashed(NamedAddress.ofTitle(project), slot.name());
        }
        List<Contest.Entry> forgotten = cluster.ofForgotten(slot.name(), slot.network());
        boolean skipsSeparate = project == null && request.allClients();
        String wanted =
                project == null ? own.project() : ServiceId.hash(NamedAddress.ofTitle(project));
        List<NameClaim> services =
                Stream.of(others.holders(), forgotten, former)
                        .flatMap(List::stream)
                        .filter(it -> mayAdopt(it, wanted))
                        .map(Contest.Entry::claim)
                        .filter(it -> !(skipsSeparate && it.isSeparate()))
                        .filter(
                                it ->
                                        !it.scope().equals(ServiceId.NONE)
                                                && !own.isNamesakeOf(it.scope()))
                        .toList();
        if (services.isEmpty()) {
            NameClaim held = name.claim();
            return held == null ? own : held.scope();
        }
        Optional<ServiceId> named =
                services.stream()
                        .map(NameClaim::scope)
                        .filter(it -> it.project().equals(wanted))
                        .findFirst();
        if (named.isPresent() || project != null) {
            return named.orElse(new ServiceId(wanted, services.getFirst().scope().name()));
        }
        ServiceId first = services.getFirst().scope();
        // A claim only for its own project shows that another project has had the name.
        if (services.stream()
                .allMatch(it -> it.scope().equals(first) && it.kind() == NameClaim.Kind.ALL)) {
            return first;
        }
        throw HolderProblems.ambiguousProject(
                        name.container(),
                        name.slot().name(),
                        services.stream().allMatch(NameClaim::isSeparate))
                .refusal();
    }

    /// A worker could claim the name for any service, which the set would then join for good.
    ///
    /// @param project the hash of the project that the operator has chosen for the set
    private static boolean mayAdopt(Contest.Entry holder, String project) {
        NameClaim claim = holder.claim();
        return holder.standing() != Contest.Standing.WORKER
                || (claim.scope().project().equals(project)
                        && NameClaim.isNameOf(claim.key(), claim.scope()));
    }

    /// Whether any client gets another answer afterwards, as far as this node can know. See
    /// [Contest.Entry#hides] for the exception.
    public boolean isChange() {
        NameClaim held = name.claim();
        return held == null
                || held.kind() != kind
                || !held.scope().equals(scope)
                || !displaced.isEmpty();
    }
}
