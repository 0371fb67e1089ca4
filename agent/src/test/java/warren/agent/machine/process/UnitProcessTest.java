// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.tunnel.DetachedProcess;
import warren.tunnel.Standby;

class UnitProcessTest {
    @TempDir Path directory;

    @Test
    void followsTheOutputOfARunningUnitAndQuotesItsEnvironment() throws Exception {
        Files.writeString(directory.resolve("u@1.out"), "stale\n");
        Process unit =
                UnitProcess.start(
                        _ -> "MainPID=" + ProcessHandle.current().pid(),
                        directory,
                        "u@1",
                        Map.of(Standby.VARIABLE, "/once", "A", "x \"$y\"\\"));
        assertEquals("A=\"x \\\"\\$y\\\"\\\\\"\n", Files.readString(directory.resolve("u@1.env")));
        DetachedProcess process = DetachedProcess.of("u", unit);
        assertFalse(process.awaitReady(Duration.ofMillis(50)));
        assertFalse(UnitProcess.hasReportedAndRuns(_ -> "MainPID=7\n", directory, "u@1"));
        Files.writeString(directory.resolve("u@1.out"), "ready\n");
        assertTrue(process.awaitReady(Duration.ofMinutes(1)));
        assertTrue(UnitProcess.hasReportedAndRuns(_ -> "MainPID=7\n", directory, "u@1"));
        assertFalse(UnitProcess.hasReportedAndRuns(_ -> "MainPID=0\n", directory, "u@1"));
    }

    @ParameterizedTest
    @CsvSource({"1, 6, exited with code 6", "2, 6, crashed: SIGABRT", "3, 11, crashed: SIGSEGV"})
    void reportsTheExitStatus(int code, int status, String expected) throws IOException {
        String shown = "MainPID=0\nExecMainCode=" + code + "\nExecMainStatus=" + status;
        DetachedProcess process =
                DetachedProcess.of("u", UnitProcess.start(_ -> shown, directory, "u@1", Map.of()));
        assertEquals(
                "u: its process " + expected,
                assertThrows(IOException.class, () -> process.awaitReady(Duration.ofMinutes(1)))
                        .getMessage());
    }
}
