// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.diagnostics.why.observe.Inspection;
import warren.agent.diagnostics.why.observe.Observation;
import warren.agent.diagnostics.why.observe.PortChecks;
import warren.agent.diagnostics.why.observe.Reply;
import warren.control.Attempt;

class WhyReportTest {
    @Test
    void aTableReplacesTheRepliesButKeepsTheNotesOfEachSource() {
        WhyReport remote = WhyReport.of(source("pinned in web-2", 2).finish("web", "db"));
        assertEquals(List.of("pinned in web-2", "answered"), remote.evidence().subList(0, 2));
        assertEquals(
                List.of("pinned in web-1", "pinned in web-2"),
                WhyReport.sum(List.of(source("pinned in web-1", 1), remote)).evidence());
    }

    private static WhyReport source(String note, int millis) {
        var reply = new Reply(Reply.Kind.ANSWERED, "answered", Duration.ofMillis(millis));
        var verdict =
                new Verdict(
                        new Observation(
                                VerdictTest.connection(null),
                                reply,
                                PortChecks.State.unchecked(false),
                                Inspection.WORKING,
                                false,
                                null,
                                null,
                                null,
                                null));
        return WhyReport.sum(List.of(WhyReport.note(note), verdict.report("a")));
    }

    @ParameterizedTest
    @CsvSource({
        "CONNECTED, NOTHING_LISTENS, CONNECTED",
        "NOTHING_LISTENS, CONNECTED, CONNECTED",
        "CONNECTED, STALLS, STALLS",
        "LOCALHOST_ONLY, NOTHING_LISTENS, LOCALHOST_ONLY"
    })
    void aClientKeepsTheIpVersionThatConnects(
            Attempt.Outcome ipv4, Attempt.Outcome ipv6, Attempt.Outcome expected) {
        assertEquals(
                result(expected).attempts(),
                WhyReport.ofBothVersions(List.of(result(ipv4)), List.of(result(ipv6)))
                        .getFirst()
                        .attempts());
    }

    private static WhyReport result(Attempt.Outcome outcome) {
        var attempt =
                new Attempt("web", "a", "db", "b", "", null, outcome, false, null, null, null);
        return new WhyReport(
                List.of(attempt), List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
    }
}
