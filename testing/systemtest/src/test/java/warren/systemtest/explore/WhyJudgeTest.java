// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Attempt;
import warren.control.Attempt.Outcome;
import warren.control.WhyRequest;

final class WhyJudgeTest {
    private static final String REPLICAS = "attach birch d service=web; attach cedar e service=web";

    /// All traffic passes and `why` agrees, except for what a test scripts about the source `a`.
    private static final class Scripted implements Probes {
        final World world;
        final Map<String, Deque<Observation>> traffic = new HashMap<>();
        final Map<String, UnaryOperator<List<Attempt>>> answers = new HashMap<>();

        Scripted(String steps) {
            world = Worlds.lan(steps);
        }

        @Override
        public String address(Flow flow) {
            return "address of " + flow.to().name();
        }

        @Override
        public Observation send(Flow flow, Port port) {
            Deque<Observation> script = traffic.get(port.on(flow.to().name()));
            return script != null && flow.from().name().equals("a")
                    ? script.remove()
                    : Observation.TRANSFERRED;
        }

        @Override
        public void awaitTurn(String node) {}

        @Override
        public Answer why(String node, WhyRequest request) {
            String name = request.to().split(":", 2)[0];
            List<Attempt> rows =
                    world.workloads().stream()
                            .filter(it -> it.name().equals(name) || it.service().equals(name))
                            .map(it -> row(it, Outcome.CONNECTED))
                            .toList();
            if (request.from().equals("a")) {
                rows = answers.getOrDefault(request.to(), it -> it).apply(rows);
            }
            return new Answer(
                    rows.stream().allMatch(it -> it.outcome() == Outcome.CONNECTED),
                    rows,
                    "verdict");
        }

        WhyJudge judge() {
            return new WhyJudge(world, this, new Exemptions(world));
        }

        String violations() {
            return judge().run().stream()
                    .map(Violation::detail)
                    .distinct()
                    .collect(Collectors.joining(" "));
        }
    }

    private static Attempt row(Workload to, Outcome outcome) {
        return new Attempt(
                "a",
                "alder",
                to.name(),
                to.node(),
                "address of " + to.name(),
                null,
                outcome,
                false,
                null,
                null,
                null);
    }

    @ParameterizedTest
    @CsvSource({
        "'', OPEN, TRANSFERRED, NO_PATH, TRANSFERRED, transferred-but-no-path",
        "'', OPEN, TRANSFERRED, NO_PATH, UNREACHABLE, ''",
        "'', NONE, STALLED, CONNECTED, STALLED, stalled-but-connected",
        "'', CLOSED, REFUSED, CONNECTED, REFUSED, refused-but-connected",
        "'', CLOSED, REFUSED, NOTHING_LISTENS, REFUSED, ''",
        "'', LOCALHOST, REFUSED, NOTHING_LISTENS, REFUSED, refused-but-nothing-listens",
        "; inject birch kill-agent, LOCALHOST, REFUSED, NOTHING_LISTENS, REFUSED, ''",
        "allow=a ports=some, EXCLUDED, UNREACHABLE, REFUSED_BY_RULE, UNREACHABLE, ''",
        "allow=c, OPEN, UNREACHABLE, NO_PATH, UNREACHABLE, unreachable-but-no-path",
        "allow=a; inject birch kill-agent, NONE, TRANSFERRED, UNKNOWN, TRANSFERRED, ''",
        "allow=a; inject birch kill-agent, OPEN, TRANSFERRED, UNKNOWN, TRANSFERRED, transferred-but-unknown",
        "allow=a, NONE, TRANSFERRED, UNKNOWN, TRANSFERRED, transferred-but-unknown",
        "network=red, OPEN, UNREACHABLE, ISOLATED, UNREACHABLE, ''",
        "also=red, OPEN, UNREACHABLE, ISOLATED, UNREACHABLE, unreachable-but-isolated"
    })
    void aVerdictMustDescribeTheTrafficBeforeOrAfter(
            String options,
            Port port,
            Observation before,
            Outcome said,
            Observation after,
            String expected) {
        Scripted cluster = new Scripted("attach birch d " + options);
        cluster.traffic.put(port.on("d"), new ArrayDeque<>(List.of(before, after)));
        cluster.answers.put(port.on("d"), _ -> List.of(row(cluster.world.workload("d"), said)));
        assertEquals(expected, cluster.violations());
    }

    @Test
    void everyOrderedPairAndEveryReplicaIsComparedOnFourPorts() {
        WhyJudge judge = new Scripted(REPLICAS).judge();
        assertEquals(List.of(), judge.run());
        assertEquals(5 * (4 + 2) * 4, judge.compared());
    }

    @Test
    void eachReplicaHasExactlyOneRow() {
        Scripted cluster = new Scripted(REPLICAS);
        cluster.answers.put("web", rows -> List.of(rows.getFirst(), rows.getFirst()));
        assertEquals("missing-row extra-row", cluster.violations());
    }

    @Test
    void aVerdictFromADeviceMustBeCalledAPrediction() {
        assertEquals("predicted", new Scripted("add-device birch laptop").violations());
    }
}
