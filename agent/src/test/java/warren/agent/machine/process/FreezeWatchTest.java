// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import warren.agent.Eventually;

final class FreezeWatchTest {
    private long nowNanos;
    private final FreezeWatch watch = new FreezeWatch("relay", () -> nowNanos);
    private Process process;

    @AfterEach
    void kill() {
        process.destroyForcibly();
    }

    private void checkAfter(Duration pause) {
        nowNanos += pause.toNanos();
        watch.check(process.toHandle());
    }

    private void signal(String name) throws IOException {
        Tool.runAs("kill", "", "sh", "-c", "kill -" + name + " " + process.pid());
        Eventually.holds(
                "the signal arrives",
                () -> FreezeWatch.isStopped(process.toHandle()) == name.equals("STOP"));
    }

    @Test
    void killsOnlyAProcessThatStaysStopped() throws Exception {
        process = new ProcessBuilder("cat").start();
        checkAfter(Duration.ZERO);
        checkAfter(Duration.ofHours(1));
        assertNull(watch.problem(), "the process is only idle");

        signal("STOP");
        checkAfter(Duration.ZERO);
        signal("CONT");
        signal("STOP");
        checkAfter(FreezeWatch.LIMIT);
        checkAfter(FreezeWatch.LIMIT.minusMillis(1));
        assertNull(watch.problem(), "the process has run in between");

        checkAfter(FreezeWatch.LIMIT);
        assertTrue(watch.problem().cause().contains("relay process (PID " + process.pid()));
        assertEquals(128 + 9, process.waitFor());
        checkAfter(FreezeWatch.REPORTED);
        assertNull(watch.problem());
    }
}
