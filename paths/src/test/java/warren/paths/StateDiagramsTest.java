// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.paths.Times.ZERO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Compares the state diagrams of the manual with the transition functions.
class StateDiagramsTest {
    private static final Endpoint GOOD = Endpoint.of(IpAddress.v4(1), 51820);
    private static final Endpoint FAILED = Endpoint.of(IpAddress.v4(2), 51820);

    @Test
    void path() throws IOException {
        FailedEndpoints failed = new FailedEndpoints();
        failed.failed(FAILED, TunnelHealth.FILTERED, false, ZERO);
        List<PathState.Event> events = new ArrayList<>(List.of(PathState.Signal.values()));
        for (Endpoint to : List.of(GOOD, FAILED)) {
            events.add(new PathState.Moved(to, "test"));
            events.add(new PathState.Replaced(to, "test"));
            events.add(new PathState.Upgraded(to, "test"));
        }

        assertDiagram(
                "PathState",
                (PathState) new PathState.Searching(null, ZERO),
                events,
                (state, event) -> List.of(state.next(event, failed, ZERO)));
    }

    @Test
    void entryPoint() throws IOException {
        PathTime later = ZERO.plus(Timings.MINUTE);

        assertDiagram(
                "EntryState",
                (EntryState) new EntryState.Idle(),
                List.of(EntryState.Event.values()),
                (state, event) -> List.of(state.next(event, ZERO), state.next(event, later)));
    }

    @Test
    void vxlan() throws IOException {
        List<VxlanState.Event> events = new ArrayList<>(List.of(VxlanState.Signal.values()));
        events.add(new VxlanState.CheckStarted(new TunnelCheck(false, false, false), false));

        assertDiagram(
                "VxlanState",
                (VxlanState) new VxlanState.Closed(),
                events,
                (state, event) -> List.of(state.next(event)));
    }

    /// Applies every event to every state that can be reached.
    private static <S, E> void assertDiagram(
            String machine, S start, List<E> events, BiFunction<S, E, List<S>> next)
            throws IOException {
        Set<String> arrows = new TreeSet<>(Set.of("[*] --> " + name(start)));
        Set<S> seen = new HashSet<>(Set.of(start));
        Queue<S> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            S from = open.remove();
            for (E event : events) {
                for (S to : next.apply(from, event)) {
                    if (!name(to).equals(name(from))) {
                        arrows.add(name(from) + " --> " + name(to) + ": " + name(event));
                    }
                    if (seen.add(to)) {
                        open.add(to);
                    }
                }
            }
        }
        assertEquals(arrows, documented(machine));
    }

    private static Set<String> documented(String machine) throws IOException {
        String page = Files.readString(Path.of("../docs/internals/protocols.md"));
        String diagram = page.split("%% " + machine + "\n", 2)[1].split("```", 2)[0];
        Set<String> arrows = new TreeSet<>();
        for (String line : diagram.lines().map(String::strip).toList()) {
            String[] halves = line.split(": ", 2);
            if (halves.length == 1) {
                arrows.add(line);
            } else {
                List.of(halves[1].split(", ")).forEach(it -> arrows.add(halves[0] + ": " + it));
            }
        }
        return arrows;
    }

    private static String name(Object stateOrEvent) {
        return stateOrEvent instanceof Enum<?> constant
                ? constant.name()
                : stateOrEvent.getClass().getSimpleName();
    }
}
