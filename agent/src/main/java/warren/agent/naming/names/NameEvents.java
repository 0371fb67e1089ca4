// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.control.Event;
import warren.net.IpAddress;

/// Finds the devices and the claims to names that nodes add or remove. Each node signs its names,
/// so that node is the cause of the event. Not thread-safe.
public final class NameEvents {
    /// A node's names arrive in pages, and may seem to be gone while they move to another page.
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Bounds the removals that wait. Further ones are reported at once.
    private static final int MAX_WAITING = 4096;

    private static final int NAMES_PER_EVENT = 4;

    private sealed interface Item {}

    private record DeviceItem(String name, IpAddress address) implements Item {}

    /// @param key see [NameClaim#key]
    private record ClaimItem(String key, int network) implements Item {}

    private record Removal(NodeId node, Item item) {}

    private record Waiting(long priority, long sinceNanos) {}

    private final Map<Removal, Waiting> waiting = new LinkedHashMap<>();

    /// The names for which claims were made, by their keys. A stopped container has only claims.
    private final Map<String, String> claimedNames = BoundedMap.byUse(4096);

    private final Supplier<NetworkTable> networks;

    public NameEvents(Supplier<NetworkTable> networks) {
        this.networks = networks;
    }

    /// The additions in a change, and this node's own removals. [#settled] returns the other
    /// removals later.
    public List<Event> of(NameChange change, NetworkMap map, Instant now, long nowNanos) {
        NodeId node = change.node();
        List<NamedAddress> published = change.after();
        if (published == null) {
            return List.of();
        } // the node itself is gone
        List<NamedAddress> earlier = Objects.requireNonNullElse(change.before(), List.of());
        Map<Item, Long> before = items(node, earlier, map);
        Map<Item, Long> after = items(node, published, map);
        learnNames(after.keySet(), published);
        learnNames(before.keySet(), earlier);

        List<Item> added = new ArrayList<>();
        List<Item> removed = new ArrayList<>();
        after.forEach(
                (item, priority) -> {
                    Waiting returned = waiting.remove(new Removal(node, item));
                    Long old =
                            returned == null ? before.get(item) : Long.valueOf(returned.priority);
                    if (returned != null && returned.priority < priority) {
                        removed.add(item); // a new container has claimed the name
                    }
                    if (old == null || old < priority) {
                        added.add(item);
                    } // `warren promote` raises the priority
                });
        before.forEach(
                (item, priority) -> {
                    if (after.containsKey(item)) {
                        return;
                    }
                    if (node.equals(map.own().id()) || waiting.size() >= MAX_WAITING) {
                        removed.add(item);
                    } else {
                        waiting.put(new Removal(node, item), new Waiting(priority, nowNanos));
                    }
                });
        return Stream.concat(
                        describe(node, removed, false, map, now),
                        describe(node, added, true, map, now))
                .toList();
    }

    /// The removals that have lasted long enough.
    public List<Event> settled(NetworkMap map, Instant now, long nowNanos) {
        Map<NodeId, List<Item>> due = new LinkedHashMap<>();
        waiting.entrySet()
                .removeIf(
                        it ->
                                nowNanos - it.getValue().sinceNanos >= SETTLE_NANOS
                                        && due.computeIfAbsent(
                                                        it.getKey().node, _ -> new ArrayList<>())
                                                .add(it.getKey().item));
        return due.entrySet().stream()
                .flatMap(it -> describe(it.getKey(), it.getValue(), false, map, now))
                .toList();
    }

    /// Each item with the priority of its claim, or 0 for a device.
    private static Map<Item, Long> items(
            NodeId node, List<NamedAddress> published, NetworkMap map) {
        Map<Item, Long> all = new LinkedHashMap<>();
        Set<IpAddress> devices = DeviceMarker.decode(published);
        for (NamedAddress each : devices.isEmpty() ? List.<NamedAddress>of() : published) {
            if (devices.contains(each.address())
                    && !each.name().endsWith(NameEncoding.RESERVED)
                    && map.inOverlay(each.address()) != null) {
                all.put(new DeviceItem(each.name(), each.address()), 0L);
            }
        }
        Member member = map.member(node);
        NodeRecord record = member == null ? map.own() : member.record();
        Function<String, Contest.Standing> standing =
                Contest.Standing.ofOwn(record.content().limits());
        ClaimIndex.claimsIn(published)
                // Other nodes ignore a worker's claims to unlisted names.
                .filter(
                        it ->
                                it.isLive()
                                        && it.network() <= NetworkEntry.SUBNETS
                                        && (member == null
                                                || standing.apply(it.key())
                                                        != Contest.Standing.LOCAL))
                .forEach(
                        it ->
                                all.merge(
                                        new ClaimItem(it.key(), it.network()),
                                        it.priority(),
                                        Math::max));
        return all;
    }

    private void learnNames(Set<Item> items, List<NamedAddress> published) {
        Set<String> unknown = new HashSet<>();
        for (Item each : items) {
            if (each instanceof ClaimItem claim && claimedNames.get(claim.key) == null) {
                unknown.add(claim.key);
            }
        }
        for (int i = 0; i < published.size() && !unknown.isEmpty(); i++) {
            String marker = published.get(i).name();
            String name = Objects.requireNonNullElse(NameEncoding.withheldKey(marker), marker);
            if (!name.endsWith(NameEncoding.RESERVED) && unknown.remove(NameClaim.key(name))) {
                claimedNames.put(NameClaim.key(name), name);
            }
        }
    }

    /// One event for each device, and one for the claims on each network.
    private Stream<Event> describe(
            NodeId node, List<Item> items, boolean isAdded, NetworkMap map, Instant now) {
        OverlayNetwork overlay = map.cluster().network();
        List<Event> all = new ArrayList<>();
        Map<Integer, Set<String>> claims = new TreeMap<>();
        for (Item each : items) {
            switch (each) {
                case DeviceItem(var name, var address) ->
                        all.add(
                                Event.of(
                                                now,
                                                isAdded
                                                        ? Event.Kind.DEVICE_ADDED
                                                        : Event.Kind.DEVICE_REMOVED,
                                                name)
                                        .withAddress(address)
                                        .onNetwork(networks.get().title(overlay.around(address))));
                case ClaimItem(var key, var network) ->
                        claims.computeIfAbsent(network, _ -> new TreeSet<>())
                                .add(claimedNames.getOrDefault(key, "#" + key));
            }
        }
        claims.forEach(
                (network, names) ->
                        names.stream()
                                .gather(Gatherers.windowFixed(NAMES_PER_EVENT))
                                .forEach(
                                        some ->
                                                all.add(
                                                        Event.of(
                                                                        now,
                                                                        isAdded
                                                                                ? Event.Kind
                                                                                        .NAME_CLAIMED
                                                                                : Event.Kind
                                                                                        .NAME_RELEASED,
                                                                        String.join(",", some))
                                                                .onNetwork(
                                                                        networks.get()
                                                                                .title(
                                                                                        new ContainerNetwork(
                                                                                                overlay,
                                                                                                network))))));
        return all.stream().map(it -> it.causedBy(map.ref(node)));
    }
}
