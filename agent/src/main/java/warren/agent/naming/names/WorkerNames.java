// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.net.IpAddress;

/// Hides what workers publish beyond their limits, from DNS, access rules and the holders of names.
/// Otherwise a worker could call itself `web` and be admitted, or `db` and collect passwords. Not
/// thread-safe.
@SuppressWarnings("ReferenceEquality") // each input is replaced when it changes
final class WorkerNames {
    /// The markers that describe only the container at their address. Any other marker is hidden,
    /// including those of later versions.
    private static final Set<String> HARMLESS = harmless();

    private record Filtered(
            List<NamedAddress> published, boolean hasDevices, List<NamedAddress> visible) {}

    private record Reservations(List<NamedAddress> published, List<String> markers) {}

    private final Map<NodeId, Reservations> reservations = new HashMap<>();
    private @Nullable MembersView view;
    private List<NamedAddress> own = List.of();
    private Map<NodeId, List<NamedAddress>> published = Map.of();
    private Map<NodeId, List<NamedAddress>> visible = Map.of();
    private Map<NodeId, Filtered> byWorker = Map.of();

    /// For each suffix of workers' devices, whether it [is taken][#isTaken].
    private final Map<String, Boolean> suffixes = new HashMap<>();

    private static Set<String> harmless() {
        Set<String> markers = new HashSet<>(NameEncoding.STATES.keySet());
        markers.addAll(
                List.of(
                        NameEncoding.HEALTHY,
                        NameEncoding.PROTECTED,
                        NameEncoding.IPV4_ONLY,
                        NameEncoding.NOT_THE_NODE));
        return Set.copyOf(markers);
    }

    /// The names that count. Returns the same object while nothing changes.
    ///
    /// @param ownNames what this node publishes
    /// @param all what the other nodes publish
    Map<NodeId, List<NamedAddress>> visible(
            NetworkMap map, List<NamedAddress> ownNames, Map<NodeId, List<NamedAddress>> all) {
        boolean mayTakeSuffix = ownNames != own && !suffixes.isEmpty();
        own = ownNames;
        if (map.view() != view || all != published || mayTakeSuffix) {
            view = map.view();
            published = all;
            suffixes.clear();
            reservations.keySet().retainAll(all.keySet());
            visible = map.hasWorkers() ? filter(map, all) : all;
        }
        return visible;
    }

    /// Whether `web.SUFFIX` has come to mean the container `web` of a network or Compose project.
    private boolean isTaken(String suffix, NetworkMap map) {
        Predicate<String> isOfProject = ServiceMarker.reservesIn(suffix);
        return map.local().containers().stream()
                        .anyMatch(it -> NamedAddress.ofTitle(it.names().network()).equals(suffix))
                || map.local().devices().stream()
                        .anyMatch(it -> NamedAddress.ofTitle(it.network()).equals(suffix))
                || own.stream().map(NamedAddress::name).anyMatch(isOfProject)
                || published.keySet().stream()
                        .filter(it -> !map.isOtherWorker(it))
                        .flatMap(it -> reservationsOf(it).stream())
                        .anyMatch(isOfProject);
    }

    private List<String> reservationsOf(NodeId admin) {
        List<NamedAddress> names = published.getOrDefault(admin, List.of());
        Reservations known = reservations.get(admin);
        if (known == null || known.published != names) {
            known =
                    new Reservations(
                            names,
                            names.stream()
                                    .map(NamedAddress::name)
                                    .filter(ServiceMarker::isReservation)
                                    .toList());
            reservations.put(admin, known);
        }
        return known.markers;
    }

    private Map<NodeId, List<NamedAddress>> filter(
            NetworkMap map, Map<NodeId, List<NamedAddress>> all) {
        Map<NodeId, List<NamedAddress>> result = new HashMap<>(all);
        Map<NodeId, Filtered> next = new HashMap<>();
        for (Member member : map.view().members()) {
            List<NamedAddress> names = all.get(member.id());
            WorkerLimits limits = member.record().content().limits();
            if (names != null && limits != null) {
                boolean hasDevices =
                        limits.devices() != null
                                && !suffixes.computeIfAbsent(
                                        limits.devices(), it -> isTaken(it, map));
                Filtered known = byWorker.get(member.id());
                if (known == null || known.published != names || known.hasDevices != hasDevices) {
                    known = new Filtered(names, hasDevices, of(member.record(), hasDevices, names));
                }
                next.put(member.id(), known);
                result.put(member.id(), known.visible);
            }
        }
        byWorker = next;
        return result;
    }

    static List<NamedAddress> of(
            NodeRecord worker, boolean hasDevices, List<NamedAddress> published) {
        WorkerLimits limits = Objects.requireNonNull(worker.content().limits());
        Set<String> allowed = new HashSet<>(HARMLESS);
        Set<String> claimKeys = new HashSet<>();
        for (String name : limits.names()) {
            allowed.addAll(NameEncoding.formsInRules(NameEncoding.key(name)));
            claimKeys.add(NameClaim.key(name));
        }
        List<NamedAddress> visible = new ArrayList<>();
        for (NamedAddress each : published) {
            NameClaim claim = NameClaim.parse(each.name());
            if (allowed.contains(each.name()) || (hasDevices && isOfDevice(each.name(), limits))) {
                visible.add(each);
            } else if (claim != null
                    && claimKeys.contains(claim.key())
                    && limits.hasNetwork(claim.network())) {
                visible.add(new NamedAddress(withoutPrivileges(claim).encode(), each.address()));
            }
        }
        Set<IpAddress> named =
                visible.stream()
                        .filter(it -> allowed.contains(it.name()) && !HARMLESS.contains(it.name()))
                        .map(NamedAddress::address)
                        .collect(Collectors.toSet());
        markNamesakes(NamedAddress.ofTitle(worker.name()), published, visible);
        markServices(named, published, visible);
        return List.copyOf(visible);
    }

    /// A container's project keeps it from the clients and rules of other projects. The project
    /// gives it no right; see [NameTable#hasService] and [ServiceDirectory#isOnWorker].
    private static void markServices(
            Set<IpAddress> named, List<NamedAddress> published, List<NamedAddress> visible) {
        published.stream()
                .filter(it -> named.contains(it.address()))
                .collect(
                        Collectors.groupingBy(
                                NamedAddress::address,
                                TreeMap::new,
                                Collectors.mapping(NamedAddress::name, Collectors.toList())))
                .forEach(
                        (address, names) -> {
                            ServiceId service = ServiceMarker.read(names);
                            if (!service.equals(ServiceId.NONE)) {
                                visible.add(new NamedAddress(ServiceMarker.of(service), address));
                            }
                        });
    }

    private static boolean isOfDevice(String name, WorkerLimits limits) {
        return limits.isDevice(name) || DeviceMarker.isMarker(name);
    }

    /// Only an admin's claim may stem from an upgrade, or hold a name for one project alone.
    private static NameClaim withoutPrivileges(NameClaim claim) {
        NameClaim.Kind kind = claim.isLive() ? NameClaim.Kind.ALL : NameClaim.Kind.RELEASED;
        long priority = claim.isInherited() ? 1 : claim.priority();
        return new NameClaim(claim.key(), claim.network(), claim.scope(), kind, priority, false);
    }

    /// A container with its node's name must not look like the node once its other names are
    /// hidden.
    private static void markNamesakes(
            String node, List<NamedAddress> published, List<NamedAddress> visible) {
        if (visible.stream().noneMatch(it -> it.name().equals(node))) {
            return;
        }
        PublishedContainer.decode(published).values().stream()
                .filter(it -> it.names().contains(node) && !it.isNode(node))
                .forEach(
                        it ->
                                visible.add(
                                        new NamedAddress(NameEncoding.NOT_THE_NODE, it.address())));
    }
}
