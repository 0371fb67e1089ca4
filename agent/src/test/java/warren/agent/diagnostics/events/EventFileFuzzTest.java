// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.control.Event;
import warren.control.EventReport;

final class EventFileFuzzTest {
    /// The format of version 0.4.0, and an event of a later version.
    private static final String SAMPLE =
            """
        {"since":"2027-01-09T10:00:00Z","dropped":3,"events":[
        {"time":"2027-01-09T10:01:00Z","kind":"device_added","name":"lap\\u001b[2J\\ntop","network":"warren",
        "address":"10.100.0.9","by":{"name":"vps","id":"0123456789abcdef0123"}},
        {"time":"2027-01-09T10:02:00Z","kind":"later_kind","name":"x"}]}""";

    @Test
    void theSampleOpensAndItsNamesStayText() {
        EventReport report = EventLog.parse(SAMPLE.getBytes(StandardCharsets.UTF_8));

        assertEquals(
                List.of(
                        "device lap?[2J?top was added at 10.100.0.9 on network warren",
                        "an event of a later version concerned x"),
                new EventList(report).events().stream().map(Event::describe).toList());
        assertThrows(
                IllegalArgumentException.class,
                () ->
                        EventLog.parse(
                                SAMPLE.replace("10:02", "25:02").getBytes(StandardCharsets.UTF_8)));
    }

    @FuzzTest
    void file(byte[] bytes) {
        EventReport report;
        try {
            report = EventLog.parse(bytes);
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(report, EventLog.parse(report.json()));
        new EventList(report)
                .events()
                .forEach(
                        it -> assertFalse(it.describe().chars().anyMatch(Character::isISOControl)));
    }
}
