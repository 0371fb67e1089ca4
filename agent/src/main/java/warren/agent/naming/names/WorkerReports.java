// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.IpAddress;

/// Explains the names that the limits of workers hide. Pure.
final class WorkerReports {
    private WorkerReports() {}

    /// Reports this worker's containers that have none of its names.
    static @Nullable Diagnosis ownHiddenNames(NetworkMap map, LocalNames local) {
        WorkerLimits limits = map.own().content().limits();
        // The containers of CI jobs need no names on other nodes.
        if (limits == null || (limits.names().isEmpty() && map.own().isEphemeral())) {
            return null;
        }
        List<String> hidden =
                local.containers().values().stream()
                        .filter(
                                it ->
                                        !it.isUnnamed()
                                                && Collections.disjoint(
                                                        it.names().dnsNames(), limits.names()))
                        .map(WorkerReports::nameToList)
                        .sorted()
                        .distinct()
                        .toList();
        return hidden.isEmpty()
                ? null
                : NameProblems.hidden(map.own().name(), hidden)
                        .fix(
                                "a container that is only a client needs no listed name, unless an access rule has to admit it");
    }

    /// Explains a name that another worker publishes, although its limits do not list the name.
    /// Null if no worker does so.
    static @Nullable Diagnosis hidden(
            String name, NetworkMap map, Map<NodeId, List<NamedAddress>> published) {
        return findHidden(name, map, published)
                .findFirst()
                .map(it -> it.describe(name))
                .orElse(null);
    }

    /// The containers of other workers that have this name, although the name does not count.
    static List<IpAddress> hiddenAt(
            String name, NetworkMap map, Map<NodeId, List<NamedAddress>> published) {
        return findHidden(name, map, published).map(Hidden::container).toList();
    }

    /// The name that a worker publishes for its container, even if that name does not count. It is
    /// the address if the worker publishes none.
    static String titleAt(
            IpAddress container, NetworkMap map, Map<NodeId, List<NamedAddress>> published) {
        List<String> names =
                Stream.ofNullable(map.owner(container))
                        .flatMap(it -> published.getOrDefault(it, List.of()).stream())
                        .filter(it -> it.address().equals(container))
                        .map(NamedAddress::name)
                        .toList();
        return Objects.requireNonNullElse(
                new PublishedContainer(container, names).title(), container.toString());
    }

    /// @param published all names that the worker publishes
    private record Hidden(NodeRecord worker, IpAddress container, List<NamedAddress> published) {
        Diagnosis describe(String name) {
            WorkerLimits limits = Objects.requireNonNull(worker.content().limits());
            Diagnosis hidden =
                    NameProblems.hidden(worker.name(), List.of(NamedAddress.ofTitle(name)));
            return published.stream()
                    .filter(it -> it.address().equals(container) && limits.allows(it.name()))
                    .findFirst()
                    .map(it -> Remedy.of("use the container's name " + it.name()))
                    .map(it -> hidden.withRemedies(List.of(it)))
                    .orElse(hidden);
        }
    }

    private static Stream<Hidden> findHidden(
            String name, NetworkMap map, Map<NodeId, List<NamedAddress>> published) {
        String wanted = NamedAddress.ofTitle(name);
        Stream.Builder<Hidden> found = Stream.builder();
        for (Member peer : map.peers()) {
            WorkerLimits limits = peer.record().content().limits();
            if (limits != null
                    && !limits.allows(wanted)
                    && !wanted.equalsIgnoreCase(peer.record().name())) {
                List<NamedAddress> all = published.getOrDefault(peer.id(), List.of());
                all.stream()
                        .filter(
                                it ->
                                        it.name().equals(wanted)
                                                && peer.id().equals(map.owner(it.address())))
                        .forEach(it -> found.add(new Hidden(peer.record(), it.address(), all)));
            }
        }
        return found.build();
    }

    /// A Compose service keeps its name when its containers are replaced.
    private static String nameToList(Container container) {
        String service = container.names().project().service();
        return service.isEmpty() ? container.title() : service;
    }
}
