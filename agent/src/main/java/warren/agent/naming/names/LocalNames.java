// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Protection;
import warren.agent.machine.device.Device;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.membership.map.Protections;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// This node's containers and devices, and the names that it publishes for them. Immutable.
///
/// @param encoded the names of each named container, which are reused while it is unchanged
/// @param markers those with which the names were encoded
/// @param unnamedSince when each container that Docker has not named yet was first seen
/// @param starting those of them that are still worth waiting for
record LocalNames(
        Map<IpAddress, Container> containers,
        Map<IpAddress, Device> devices,
        Map<IpAddress, List<NamedAddress>> encoded,
        OwnMarkers markers,
        Map<String, Long> unnamedSince,
        Set<IpAddress> starting,
        List<NamedAddress> published) {
    static final LocalNames NONE =
            new LocalNames(
                    Map.of(), Map.of(), Map.of(), OwnMarkers.NONE, Map.of(), Set.of(), List.of());

    /// After this, a container that Docker never names stops delaying negative responses.
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(20);

    /// @param self the node's name and overlay address; null while it has none

    LocalNames next(
            OverlayNetwork overlay,
            Collection<Container> attached,
            List<Device> admitted,
            @Nullable NamedAddress self,
            Protections protections,
            OwnMarkers nextMarkers,
            long nowNanos) {
        Map<IpAddress, Container> byAddress = new HashMap<>();
        Map<IpAddress, List<NamedAddress>> named = new HashMap<>();
        Map<String, Long> unnamed = new HashMap<>();
        Set<IpAddress> awaited = new HashSet<>();
        List<NamedAddress> names = new ArrayList<>(unaddressed(nextMarkers.claims()));
        names.addAll(nextMarkers.adoptions());
        for (Container container : attached) {
            byAddress.put(container.address(), container);
            Protection protection = protections.of(container);
            for (AppliedRule rule : protection.rules()) {
                if (rule.isFormer()) {
                    names.add(
                            new NamedAddress(
                                    NameEncoding.former(Objects.requireNonNull(rule.name())),
                                    container.address()));
                }
            }
            boolean hasRules = protection.hasRules();
            if (hasRules) {
                names.add(new NamedAddress(NameEncoding.PROTECTED, container.address()));
            }
            if (!container.isUnnamed()) {
                List<NamedAddress> own =
                        encode(container, nextMarkers.withheldFrom(container.address()));
                named.put(container.address(), own);
                names.addAll(own);
                if (nextMarkers.ipv4Only().contains(container.address())
                        && !container.isExposed()) {
                    names.add(new NamedAddress(NameEncoding.IPV4_ONLY, container.address()));
                }
                if (self != null
                        && !hasRules
                        && own.size() == 1
                        && own.getFirst().name().equals(self.name())) {
                    names.add(new NamedAddress(NameEncoding.NOT_THE_NODE, container.address()));
                }
                continue;
            }

            long since = unnamedSince.getOrDefault(container.name(), nowNanos);
            unnamed.put(container.name(), since);
            if (nowNanos - since < START_NANOS) {
                awaited.add(container.address());
                names.add(new NamedAddress(NameEncoding.STARTING, container.address()));
                // Published now, so that the names cannot reach another node before this marker.
                names.add(new NamedAddress(NameEncoding.UNREADY, container.address()));
            }
        }
        // A container on the node's own network takes over its name.
        if (self != null
                && names.stream()
                        .filter(it -> it.name().equals(self.name()))
                        .noneMatch(it -> overlay.around(it.address()).isCommon())) {
            names.addFirst(self);
        }
        // Last, so that they are left out before containers if gossip cannot carry all names.
        names.addAll(DeviceMarker.encode(admitted.stream().map(Device::address).toList()));
        for (Device device : admitted) {
            if (protections.of(device).hasRules()) {
                names.add(new NamedAddress(NameEncoding.PROTECTED, device.address()));
            }
            names.add(new NamedAddress(NamedAddress.ofTitle(device.name()), device.address()));
        }
        Set<NamedAddress> ofStopped = new LinkedHashSet<>(unaddressed(nextMarkers.others()));
        names.addAll(ofStopped);
        names.sort(
                Comparator.comparingInt(
                        it -> NameEncoding.omissionOrder(it, ofStopped.contains(it))));
        return new LocalNames(
                byAddress,
                admitted.stream().collect(Collectors.toMap(Device::address, it -> it)),
                named,
                nextMarkers,
                unnamed,
                awaited,
                names.equals(published) ? published : List.copyOf(names));
    }

    private static List<NamedAddress> unaddressed(List<String> markers) {
        return markers.stream().map(it -> new NamedAddress(it, NameEncoding.NOWHERE)).toList();
    }

    private List<NamedAddress> encode(Container container, Set<String> withheld) {
        List<NamedAddress> known = encoded.get(container.address());
        return known != null
                        && container.equals(containers.get(container.address()))
                        && withheld.equals(markers.withheldFrom(container.address()))
                ? known
                : NameEncoding.encode(container, withheld);
    }

    Scope scope(OverlayNetwork overlay, List<IpAddress> client) {
        Device device = devices.get(client.getFirst());
        if (device != null) {
            return Scope.ofDevice(overlay, device.attachmentsIn(devices.values()));
        }
        return client.contains(NodeNetwork.GATEWAY_IPV4)
                ? Scope.HOST
                : Scope.of(overlay, client.stream().map(containers::get).filter(Objects::nonNull));
    }

    /// The attachment from which a DNS client sends to another container; null if the client is not
    /// a named container on the target's network.
    @Nullable Container source(OverlayNetwork overlay, List<IpAddress> client, IpAddress target) {
        return client.stream()
                .map(containers::get)
                .filter(Objects::nonNull)
                .filter(it -> !it.isUnnamed() && !it.address().equals(target))
                .filter(it -> overlay.around(it.address()).equals(overlay.around(target)))
                .findFirst()
                .orElse(null);
    }

    /// How many names other nodes miss if gossip omits the last `omitted` published names. No
    /// lookup needs [NameEncoding#HEALTHY].
    long missedNames(long omitted) {
        return published.reversed().stream()
                .limit(omitted)
                .filter(it -> !it.name().equals(NameEncoding.HEALTHY))
                .count();
    }
}
