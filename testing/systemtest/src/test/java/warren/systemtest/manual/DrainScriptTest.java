// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Command;
import warren.systemtest.Manual;

/// The script `drain` of the guide to services, in the shells of Debian and Alpine images.
@Tag("root") // only that tier installs BusyBox
final class DrainScriptTest {
    private static final String SERVER =
            "trap 'echo reloaded' HUP; trap 'echo stopped; exit 7' USR2; echo started; while :; do sleep 0.05; done";

    @ParameterizedTest
    @ValueSource(strings = {"sh", "busybox sh"})
    void passesOnReloadsAndReplacesTheStopSignal(String shell, @TempDir Path directory)
            throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("drain"), Manual.drainScript());
        // The tests may run under `nohup`, and a shell cannot trap a signal that it inherits as
        // ignored.
        List<String> line = new ArrayList<>(List.of("env", "--default-signal"));
        line.addAll(List.of(shell.split(" ")));
        line.addAll(List.of(script.toString(), "0", "SIGUSR2", "sh", "-c", SERVER));
        Process drain = new ProcessBuilder(line).redirectErrorStream(true).start();
        try (BufferedReader output = drain.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            for (int i = 0; i < 2; i++) {
                signal(drain, "HUP");
                assertEquals("reloaded", output.readLine());
            }
            signal(drain, "TERM");
            assertEquals("stopped", output.readLine());
            assertEquals(7, drain.waitFor());
        } finally {
            drain.descendants().forEach(ProcessHandle::destroyForcibly);
            drain.destroyForcibly();
        }
    }

    /// Waits until the script has set its traps, the last of which is for SIGUSR2 (12).
    private static void signal(Process drain, String name) {
        Await.until(
                "the script has set its traps",
                () ->
                        Command.run(
                                                "grep",
                                                "-Eq",
                                                "^SigCgt:.*[89a-f]..$",
                                                "/proc/" + drain.pid() + "/status")
                                        .exit()
                                == 0);
        Command.run("sh", "-c", "kill -" + name + " " + drain.pid()).orFail();
    }
}
