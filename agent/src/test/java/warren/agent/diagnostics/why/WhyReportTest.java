// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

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
                new PathVerdict(
                        PathVerdictTest.connection(null),
                        reply,
                        PortChecks.State.NOTHING_KNOWN,
                        PathState.WORKING,
                        false,
                        null,
                        null,
                        null);
        return WhyReport.sum(List.of(WhyReport.note(note), verdict.report("a", null)));
    }
}
