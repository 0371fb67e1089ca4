// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import org.jspecify.annotations.Nullable;

import warren.agent.machine.dns.DnsQuery;
import warren.agent.naming.names.NameView;
import warren.agent.naming.names.Names;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.control.text.NameText;
import warren.net.IpAddress;

import java.util.ArrayList;
import java.util.List;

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
                throw Diagnosis.of(
                                "%s can reach only its own Compose project's service %s, which is not running"
                                        .formatted(source.name(), service.baseName()))
                        .because("another project's service has the same name")
                        .fix("start the service in the project of " + source.name())
                        .fix(
                                "if the project should use the other service, remove its own containers of "
                                        + service.baseName()
                                        + " on all nodes")
                        .fix(
                                "if both are replicas of one service that stores no data, give the projects the same name")
                        .refusal();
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
        List<String> hidden =
                targets.replicasAt(view.hiddenByProject(name), name).stream()
                        .map(Target::title)
                        .toList();
        if (!hidden.isEmpty()) {
            notes.add(
                    "the Compose project of %s has its own service %s, which hides %s"
                            .formatted(source.name(), service.baseName(), NameList.of(hidden, 5)));
        }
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
                DnsQuery.isName(dnsName) ? dnsName : null,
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
