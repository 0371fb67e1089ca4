// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.ContainerNames;
import warren.agent.naming.holder.HolderProblems;
import warren.agent.naming.names.NameView;
import warren.agent.naming.names.Names;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.control.text.NameText;
import warren.net.IpAddress;

/// Finds what DNS gives a container for a name, and explains names that cannot work. Thread-safe.
record DnsLookup(Names names, TargetResolver targets, ConnectionPlanner planner) {
    /// Null if DNS does not have the name.
    @Nullable Destinations resolve(Target source, Service service) throws RefusedException {
        NameView view = names.viewOf(targets.addressesOf(source));
        for (String name : NameText.spellings(service.name())) {
            if (!service.isFullName() && view.isEngineName(name)) {
                return Destinations.outside(
                        "for %s, the name %s leads to a container on an ordinary Docker network"
                                .formatted(source.name(), name));
            }
            if (view.isReserved(name)) {
                refuseIfOnlyOnBridge(view, source, service);
                throw reserved(view, source, service, name).refusal();
            }
            List<Target> replicas = targets.replicasAt(view.replicas(name), name);
            if (replicas.isEmpty()) {
                continue;
            }
            if (!service.isFullName() && view.needsDomain(name)) {
                throw RefusedException.of(
                        "the name " + name + " resolves only with its domain",
                        "use " + name + "." + Names.DOMAIN + ", both here and in the application");
            }
            return replicasOf(source, service, name, replicas, view);
        }
        if (service.stable() != null) {
            refuseIfOnlyOnBridge(view, source, service);
        }
        return null;
    }

    /// Explains a name that running containers have, but that leads to none of them.
    private Diagnosis reserved(NameView view, Target source, Service service, String name) {
        String base = service.baseName();
        List<Diagnosis> withheld = names.withheld(base, view);
        if (!withheld.isEmpty()) {
            return withheld.getFirst();
        }
        if (view.isOwnService(base)) {
            return Diagnosis.of(
                            "%s can reach only its own Compose project's service %s, which is not running"
                                    .formatted(source.name(), base))
                    .because("a container outside that project has the same name")
                    .fix(
                            "start the service in the project of "
                                    + source.name()
                                    + ", or promote its standby with `warren promote CONTAINER --project PROJECT`")
                    .fix(
                            "if the project should use the other service, remove its own containers of "
                                    + base
                                    + " on all nodes")
                    .fix(
                            "if both are replicas of one service that stores no data, give the projects the same name");
        }
        List<Diagnosis> removed = names.conflicts(base, ProblemCode.NAME_WITHHELD);
        if (!removed.isEmpty()) {
            return removed.getFirst();
        }
        String hidden = titles(view.hidden(name), name);
        return Diagnosis.of(
                        "no running container holds the name %s for %s"
                                .formatted(base, source.name()))
                .because(
                        "these containers have lost the name, or have it only within their own Compose project: "
                                + hidden)
                .fix("start the container that is meant to hold the name")
                .fix(
                        "if one of those containers should hold it, run `warren promote CONTAINER --all-clients` on its node")
                .fix("otherwise, use the container's own name");
    }

    private String titles(List<IpAddress> addresses, String name) {
        return NameList.of(
                targets.replicasAt(addresses, name).stream().map(Target::title).toList(), 5);
    }

    /// Says which containers have the name although it does not lead to them.
    private List<String> hiddenNotes(NameView view, Target source, String base, String name) {
        List<String> notes = new ArrayList<>();
        names.withheld(base, view).stream()
                .limit(2)
                .forEach(it -> notes.add(HolderProblems.note(it)));
        List<IpAddress> foreign =
                view.hidden(name).stream().filter(view::isInOtherProject).toList();
        if (!foreign.isEmpty() && view.isOwnService(base)) {
            notes.add(
                    "the Compose project of %s has its own service %s, which hides %s"
                            .formatted(source.name(), base, titles(foreign, name)));
        }
        return notes;
    }

    private Destinations replicasOf(
            Target source, Service service, String name, List<Target> replicas, NameView view) {
        List<IpAddress> answer = view.answer(name);
        List<Target> unused =
                replicas.stream().filter(it -> !answer.contains(it.address())).toList();
        boolean isStable = service.stable() != null;
        List<String> notes = new ArrayList<>();
        List<String> foreign =
                replicas.stream()
                        .filter(it -> it.workload() != null && view.isInOtherProject(it.workload()))
                        .map(Target::title)
                        .toList();
        if (!foreign.isEmpty()) {
            notes.add("the name leads to another Compose project: " + NameList.of(foreign, 5));
        }
        notes.addAll(hiddenNotes(view, source, service.baseName(), name));
        if (!unused.isEmpty()) {
            notes.add(
                    (isStable ? "the stable address" : "DNS")
                            + " now leaves out the replicas that are not ready or not reachable: "
                            + NameList.of(unused.stream().map(Target::title).toList(), 5));
        }
        // The client of a plain name may still hold the address of an unused replica.
        List<Target> tried =
                replicas.stream().filter(it -> !isStable || !unused.contains(it)).toList();
        String dnsName = NamedAddress.ofTitle(name);
        return new Destinations(
                planner.connections(source, tried, service),
                ContainerNames.isDomainName(dnsName) ? dnsName : null,
                notes);
    }

    private static void refuseIfOnlyOnBridge(NameView view, Target source, Service service)
            throws RefusedException {
        String name = service.baseName();
        if (view.isEngineName(name)) {
            throw RefusedException.of(
                    "%s shares only an ordinary Docker network with %s, so %s does not lead to it"
                            .formatted(name, source.name(), service.name()),
                    "use the name "
                            + name
                            + ", or connect both to a new network from `warren network create --internal`");
        }
    }
}
