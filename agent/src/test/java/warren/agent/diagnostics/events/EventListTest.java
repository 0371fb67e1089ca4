// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.NodeRef;

final class EventListTest {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private final EventList list = new EventList(new EventReport(null, 0, List.of()));

    private static Event event(Duration after, Event.Kind kind, String name, String by) {
        return Event.of(START.plus(after), kind, name)
                .causedBy(by == null ? null : new NodeRef(by, by));
    }

    /// Other events of the flood's topic and of its node are among the quiet ones.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFloodDisplacesOnlyItself(boolean fromManyNodes) {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        Event.Kind[] kinds = Event.Kind.values();
        List<Event> quiet = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            quiet.add(
                    event(
                            Duration.ZERO,
                            kinds[random.nextInt(kinds.length)],
                            "quiet" + i,
                            fromManyNodes ? "node" + i : List.of("noisy", "a", "b").get(i % 3)));
        }
        quiet.forEach(list::add);
        Event.Kind noise = kinds[random.nextInt(kinds.length)];
        for (int i = 0; i < 10_000; i++) {
            list.add(
                    event(
                            Duration.ofSeconds(i),
                            noise,
                            "noise" + i,
                            fromManyNodes ? "fake" + i : "noisy"));
        }
        Event later =
                event(
                        Duration.ofDays(1),
                        noise == Event.Kind.UNKNOWN ? Event.Kind.RULE_SET : Event.Kind.UNKNOWN,
                        "later",
                        "a");
        list.add(later);

        List<Event> kept = list.events();
        assertEquals(EventList.CAPACITY, kept.size());
        assertEquals(quiet, kept.subList(0, quiet.size()), "seed " + seed);
        assertEquals("noise0", kept.get(quiet.size()).name());
        assertEquals(later, kept.getLast());
        assertEquals(10_101 - EventList.CAPACITY, list.dropped());
    }

    @Test
    void theEndOfAFloodStays() {
        IntStream.range(0, 5000)
                .forEach(
                        it ->
                                list.add(
                                        event(
                                                Duration.ZERO,
                                                Event.Kind.RULE_SET,
                                                "rule" + it,
                                                null)));

        assertEquals("rule4999", list.events().getLast().name());
    }

    @Test
    void aFullListFirstDropsWhatIsOld() {
        list.add(event(Duration.ZERO, Event.Kind.NODE_EVICTED, "old", "a"));
        IntStream.range(0, EventList.CAPACITY)
                .forEach(
                        it ->
                                list.add(
                                        event(
                                                Duration.ofDays(91),
                                                Event.Kind.RULE_SET,
                                                "rule" + it,
                                                null)));

        assertEquals(
                IntStream.range(0, EventList.CAPACITY).mapToObj(it -> "rule" + it).toList(),
                list.events().stream().map(Event::name).toList());
    }

    @Test
    void aNoisyNodeDoesNotDisplaceAJoinWhoseCauseIsUnknown() {
        var noisy = new NodeRef("vps", "0a");
        Event join = Event.of(START, Event.Kind.NODE_JOINED, new NodeRef("intruder", "0b"));
        for (int i = 0; i < 5000; i++) {
            list.add(i == 1000 ? join : Event.of(START, Event.Kind.NODE_RETURNED, noisy));
        }

        assertTrue(list.events().contains(join));
    }

    @Test
    void aLateEventIsSortedInButAnEarlierClockIsNot() {
        var list = new EventList(new EventReport(null, 0, List.of()));
        for (int seconds : List.of(100, 97, 100, 5)) {
            list.add(
                    Event.of(
                            Instant.ofEpochSecond(seconds), Event.Kind.NODE_LEFT, "at " + seconds));
        }

        assertEquals(
                List.of("at 97", "at 100", "at 100", "at 5"),
                list.events().stream().map(Event::name).toList());
    }
}
