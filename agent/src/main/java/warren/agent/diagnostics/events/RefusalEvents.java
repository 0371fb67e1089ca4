// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.AddressNames;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.Member;
import warren.control.ConnectionSummary;
import warren.control.Event;
import warren.control.NodeRef;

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

    /// The current refusals that have been named.
    private final Set<FlowGroup> handled = new HashSet<>();

    RefusalEvents(List<Event> saved) {
        saved.stream()
                .filter(it -> it.kind() == Event.Kind.CONNECTION_REFUSED)
                .forEach(it -> recorded.put(Key.of(it), Instant.parse(it.time())));
    }

    /// A refusal counts only when it is listed for the second time. By then, a new client's name
    /// and grant have arrived.
    List<Event> find(
            Set<FlowGroup> refused, Supplier<AddressNames> addresses, NetworkMap map, Instant now) {
        handled.retainAll(refused);
        List<FlowGroup> due =
                refused.stream()
                        .filter(it -> previous.contains(it) && !handled.contains(it))
                        .toList();
        previous = refused;
        if (due.isEmpty()) {
            return List.of();
        }
        handled.addAll(due);
        AddressNames names = addresses.get();
        List<Event> all = new ArrayList<>();
        for (FlowGroup flow : due) {
            Event event = describe(flow, names, map, now);
            Instant last = recorded.get(Key.of(event));
            if (last == null || Duration.between(last, now).abs().compareTo(REPEAT) > 0) {
                recorded.put(Key.of(event), now);
                all.add(event);
            }
        }
        return all;
    }

    private static Event describe(FlowGroup flow, AddressNames names, NetworkMap map, Instant now) {
        AddressNames.Label client = names.label(flow.client());
        AddressNames.Label server = names.label(flow.server());
        Member sender =
                Optional.ofNullable(map.nodeAt(flow.client())).map(map::member).orElse(null);
        // VXLAN does not authenticate its sender.
        boolean isProven = sender == null || map.vxlanSender(sender.record()) == null;
        Event event =
                Event.of(now, Event.Kind.CONNECTION_REFUSED, client.name())
                        .withAddress(flow.client())
                        .withDetail(server.name() + ":" + flow.port() + "/" + flow.protocolName())
                        .causedBy(isProven ? client.node() : null);
        return server.kind() == ConnectionSummary.Kind.NODE
                ? event
                : event.onNetwork(server.network());
    }
}
