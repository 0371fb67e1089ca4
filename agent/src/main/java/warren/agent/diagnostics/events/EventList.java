// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.control.Event;
import warren.control.EventReport;

/// A bounded list of events, in which a flood displaces only its own kind. Not thread-safe.
///
/// A full list first drops the events that are older than [#MAX_AGE]. It then drops an event of the
/// node that has the most events of the most frequent topic. That is the event in the middle, so
/// that a flood erases neither what the same node did before it, nor its own end.
final class EventList {
    static final int CAPACITY = 2000;
    static final Duration MAX_AGE = Duration.ofDays(90);

    private enum Topic {
        MEMBERS,
        SECRETS,
        KEYS,
        NETWORKS,
        RULES,
        DEVICES,
        NAMES,
        REFUSALS,
        OTHER
    }

    private record Entry(long number, Instant time, Event event) {}

    /// By the ID of the node that has caused the events, which is empty if that node is unknown.
    /// The nodes are in the order of their first events.
    private final Map<Topic, Map<String, List<Entry>>> entries = new EnumMap<>(Topic.class);

    private long added;
    private long dropped;

    /// @throws DateTimeParseException if an event has an invalid time
    EventList(EventReport saved) {
        dropped = saved.dropped();
        saved.events().forEach(this::add);
    }

    void add(Event event) {
        var entry = new Entry(added++, Instant.parse(event.time()), event);
        Topic topic = topic(event.kind());
        String source = event.by() == null ? "" : event.by().id();
        entries.computeIfAbsent(topic, _ -> new LinkedHashMap<>())
                .computeIfAbsent(source, _ -> new ArrayList<>())
                .add(entry);
        if (size() > CAPACITY) {
            dropOne(entry.time.minus(MAX_AGE));
        }
    }

    private int size() {
        return entries.values().stream().mapToInt(EventList::size).sum();
    }

    private static int size(Map<String, List<Entry>> ofTopic) {
        return ofTopic.values().stream().mapToInt(List::size).sum();
    }

    private void dropOne(Instant expiry) {
        List<Entry> oldest =
                entries.values().stream()
                        .flatMap(it -> it.values().stream())
                        .min(Comparator.comparing(it -> it.getFirst().time))
                        .orElseThrow();
        if (oldest.getFirst().time.isBefore(expiry)) {
            oldest.removeFirst();
        } else {
            List<Entry> longest = List.of();
            // Of equal lists the newest loses, because an admin can make up any number of nodes.
            for (List<Entry> each :
                    Collections.max(entries.values(), Comparator.comparingInt(EventList::size))
                            .values()) {
                longest = each.size() >= longest.size() ? each : longest;
            }
            longest.remove(longest.size() / 2);
        }
        entries.values().forEach(it -> it.values().removeIf(List::isEmpty));
        dropped++;
    }

    private static Topic topic(Event.Kind kind) {
        return switch (kind) {
            case NODE_JOINED, NODE_ADMITTED, NODE_LEFT, NODE_FORGOTTEN, NODE_RETURNED ->
                    Topic.MEMBERS;
            case NODE_EVICTED, SECRET_ROTATED -> Topic.SECRETS;
            case KEY_ROTATED -> Topic.KEYS;
            case NETWORK_CREATED, NETWORK_REMOVED -> Topic.NETWORKS;
            case RULE_SET, RULE_REMOVED -> Topic.RULES;
            case DEVICE_ADDED, DEVICE_REMOVED -> Topic.DEVICES;
            case NAME_CLAIMED, NAME_RELEASED -> Topic.NAMES;
            case CONNECTION_REFUSED -> Topic.REFUSALS;
            case UNKNOWN -> Topic.OTHER;
        };
    }

    /// In the order in which they were added, which a change of the clock does not affect.
    List<Event> events() {
        return entries.values().stream()
                .flatMap(it -> it.values().stream())
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(Entry::number))
                .map(Entry::event)
                .toList();
    }

    long dropped() {
        return dropped;
    }
}
