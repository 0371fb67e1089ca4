// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LogsTest {
    @Test
    void everyJournalLineHasThePriority() {
        LogRecord event = new LogRecord(Level.WARNING, "failed");
        event.setThrown(new IllegalStateException("first\n<0>second"));
        String text = new Logs.Line(true).format(event);
        assertTrue(text.startsWith("<4>WARN ") && text.contains("second"), text);
        assertTrue(text.lines().allMatch(line -> line.startsWith("<4>")), text);
    }

    @Test
    void redirectedOutputIsNotTheJournal() {
        assertFalse(Logs.isJournal("0:0", Path.of("/dev/null")));
    }

    @Test
    void numbersHaveNoCommas() {
        LogRecord event = new LogRecord(Level.INFO, "mtu chosen mtu={0} reason={1}");
        event.setParameters(new Object[] {1280, null});
        String line = new Logs.Line(false).format(event);
        assertTrue(line.endsWith("mtu chosen mtu=1280 reason=null\n"), line);
    }
}
