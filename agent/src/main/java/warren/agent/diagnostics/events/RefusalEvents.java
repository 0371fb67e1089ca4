// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.firewall.RefusalRules;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.AddressNames;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.Member;
import warren.control.ConnectionSummary;
import warren.control.Event;
import warren.control.NodeRef;
import warren.net.IpAddress;

/// Finds the refusals that are new: a sender's first attempt at a port within a day. Not
/// thread-safe.
final class RefusalEvents {
    private static final Duration REPEAT = Duration.ofDays(1);

    private record Key(
            String sender,
            @Nullable NodeRef node,
            @Nullable String network,
            @Nullable String destination) {
        static Key of(Event event) {
            return new Key(event.name(), event.by(), event.network(), event.detail());
        }
    }

    private final Map<Key, Instant> recorded = BoundedMap.byAge(2 * EventList.CAPACITY);
    private Set<FlowGroup> previous = Set.of();
    private Instant previousTime = Instant.EPOCH;

    /// The current refusals that have been named.
    private final Set<FlowGroup> handled = new HashSet<>();

    RefusalEvents(List<Event> saved) {
        saved.stream()
                .filter(
                        it ->
                                it.kind() == Event.Kind.CONNECTION_REFUSED
                                        || it.kind() == Event.Kind.REFUSALS_LIMITED)
                .forEach(it -> recorded.put(Key.of(it), Instant.parse(it.time())));
    }

    /// A refusal counts only when it is listed for the second time. By then, a new client's name
    /// and grant have arrived.
    List<Event> find(
            Map<FlowGroup, Long> firstSeenNanos,
            Supplier<AddressNames> addresses,
            NetworkMap map,
            Instant now) {
        Set<FlowGroup> refused = firstSeenNanos.keySet();
        handled.retainAll(refused);
        List<FlowGroup> due =
                refused.stream()
                        .filter(it -> previous.contains(it) && !handled.contains(it))
                        .toList();
        Instant firstSeen = previousTime;
        previous = refused;
        previousTime = now;
        if (due.isEmpty()) {
            return List.of();
        }
        handled.addAll(due);
        AddressNames names = addresses.get();
        Map<IpAddress, Long> bySender =
                handled.stream()
                        .collect(Collectors.groupingBy(FlowGroup::client, Collectors.counting()));
        List<Event> all = new ArrayList<>();
        for (FlowGroup flow : due) {
            // A short job may have passed its address on by now.
            long sinceNanos =
                    Objects.requireNonNull(firstSeenNanos.get(flow)) - EventFeature.PERIOD_NANOS;
            all.add(describe(flow, it -> names.labelSince(it, sinceNanos), map, firstSeen));
        }
        due.stream()
                .map(FlowGroup::client)
                .distinct()
                .filter(it -> bySender.getOrDefault(it, 0L) >= RefusalRules.BURST)
                .forEach(
                        it ->
                                all.add(
                                        aboutSender(
                                                Event.Kind.REFUSALS_LIMITED,
                                                it,
                                                names::label,
                                                map,
                                                firstSeen)));
        return all.stream().filter(it -> isNew(it, now)).toList();
    }

    private boolean isNew(Event event, Instant now) {
        Instant last = recorded.get(Key.of(event));
        boolean isNew = last == null || Duration.between(last, now).abs().compareTo(REPEAT) > 0;
        if (isNew) {
            recorded.put(Key.of(event), now);
        }
        return isNew;
    }

    private static Event describe(
            FlowGroup flow,
            Function<IpAddress, AddressNames.Label> names,
            NetworkMap map,
            Instant time) {
        AddressNames.Label server = names.apply(flow.server());
        Event event =
                aboutSender(Event.Kind.CONNECTION_REFUSED, flow.client(), names, map, time)
                        .withDetail(server.name() + ":" + flow.port() + "/" + flow.protocolName());
        return server.kind() == ConnectionSummary.Kind.NODE
                ? event
                : event.onNetwork(server.network());
    }

    private static Event aboutSender(
            Event.Kind kind,
            IpAddress address,
            Function<IpAddress, AddressNames.Label> names,
            NetworkMap map,
            Instant time) {
        AddressNames.Label client = names.apply(address);
        Member sender = Optional.ofNullable(map.nodeAt(address)).map(map::member).orElse(null);
        // VXLAN does not authenticate its sender.
        boolean isProven = sender == null || map.vxlanSender(sender.record()) == null;
        return Event.of(time, kind, client.name())
                .withAddress(address)
                .causedBy(isProven ? client.node() : null);
    }
}
