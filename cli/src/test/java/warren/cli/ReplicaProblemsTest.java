// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.control.Attempt;
import warren.control.Diagnosis;

class ReplicaProblemsTest {
    private final ReplicaProblems replicas =
            new ReplicaProblems(
                    List.of(attempt("web-1", "a"), attempt("web-2", "a"), attempt("web-1", "b")));

    private static Attempt attempt(String target, String node) {
        return new Attempt(
                "client",
                "c",
                target,
                node,
                "10.100.0.2",
                "warren",
                Attempt.Outcome.REFUSED_BY_RULE,
                false,
                null,
                null,
                null);
    }

    private static Diagnosis refusal(String server, String node, String rule) {
        return Diagnosis.of("access-denied", "the access rule of " + server + " refuses client")
                .because("the rule is " + rule)
                .fix("recreate " + server + " on " + node)
                .on(node);
    }

    @Test
    void oneProblemStandsForAllReplicasThatHaveIt() {
        Diagnosis first = refusal("web-1", "a", "proxy:80");
        assertEquals(
                List.of(first.because("the same applies to web-1 on b, web-2 on a")),
                replicas.merge(
                        List.of(
                                first,
                                refusal("web-2", "a", "proxy:80"),
                                refusal("web-1", "b", "proxy:80"))));
    }

    @Test
    void problemsWithOtherFactsStaySeparate() {
        List<Diagnosis> rules =
                List.of(refusal("web-1", "a", "proxy:80"), refusal("web-2", "a", "none"));
        assertEquals(rules, replicas.merge(rules));
        List<Diagnosis> nodes =
                List.of(
                        Diagnosis.of("peer-unreachable", "a is down"),
                        Diagnosis.of("peer-unreachable", "b is down"));
        assertEquals(nodes, replicas.merge(nodes));
    }
}
