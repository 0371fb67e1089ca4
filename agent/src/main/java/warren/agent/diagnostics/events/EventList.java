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
import java.util.Objects;
import warren.control.Event;
import warren.control.EventReport;

/// A bounded list of events, in which a flood displaces only its own kind. Not thread-safe.
///
/// A full list first drops the events that are older than [#MAX_AGE]. Otherwise it picks the topic
/// with the most events, and in that topic the source with the most events. The source is the node
/// that has caused an event or, if that is unknown, the node or rule that the event is about. The
/// list drops the middle one of those events, so the start and the end of a flood both stay.
final class EventList {
    static final int CAPACITY = 2000;
    static final Duration MAX_AGE = Duration.ofDays(90);

    /// A source with more events than this is noisy.
    private static final int FEW = 8;

    private enum Topic {
        MEMBERS,
        SECRETS,
        KEYS,
        NETWORKS,
        RULES,
        DEVICES,
        NAMES,
        REFUSALS,
        FLOODS,
        OTHER
    }

    /// A refusal is added a few seconds after its time. A larger step backwards is a change of the
    /// clock.
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);

    /// @param era how often the clock had been set back
    private record Entry(long era, long number, Instant time, Event event) {}

    /// By their source. The sources are in the order of their first events.
    private final Map<Topic, Map<String, List<Entry>>> entries = new EnumMap<>(Topic.class);

    private int size;
    private long added;
    private long era;
    private Instant lastTime = Instant.MIN;
    private long dropped;

    /// @throws DateTimeParseException if an event has an invalid time
    EventList(EventReport saved) {
        dropped = saved.dropped();
        saved.events().forEach(this::add);
    }

    void add(Event event) {
        Instant time = Instant.parse(event.time());
        era += time.plus(MAX_DELAY).isBefore(lastTime) ? 1 : 0;
        lastTime = time;
        var entry = new Entry(era, added++, time, event);
        Topic topic = topic(event.kind());
        String source =
                event.by() != null
                        ? event.by().id()
                        : Objects.requireNonNullElse(
                                event.nodeId(), event.network() + "/" + event.name());
        entries.computeIfAbsent(topic, _ -> new LinkedHashMap<>())
                .computeIfAbsent(source, _ -> new ArrayList<>())
                .add(entry);
        if (++size > CAPACITY) {
            dropOne(entry.time.minus(MAX_AGE));
        }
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
            List<List<Entry>> sources =
                    List.copyOf(
                            Collections.max(
                                            entries.values(),
                                            Comparator.comparingInt(EventList::size))
                                    .values());
            List<Entry> longest = Collections.max(sources, Comparator.comparingInt(List::size));
            // Without a noisy source, the flood has many sources, such as ephemeral nodes.
            List<Entry> chosen = longest.size() > FEW ? longest : sources.get(sources.size() / 2);
            chosen.remove(chosen.size() / 2);
        }
        entries.values().forEach(it -> it.values().removeIf(List::isEmpty));
        size--;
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
            case REFUSALS_LIMITED -> Topic.FLOODS;
            case AGENT_STARTED, UNKNOWN -> Topic.OTHER;
        };
    }

    /// In the order in which they happened, even if the clock has been set back.
    List<Event> events() {
        return entries.values().stream()
                .flatMap(it -> it.values().stream())
                .flatMap(List::stream)
                .sorted(
                        Comparator.comparingLong(Entry::era)
                                .thenComparing(Entry::time)
                                .thenComparingLong(Entry::number))
                .map(Entry::event)
                .toList();
    }

    long dropped() {
        return dropped;
    }
}
