// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateSamples;

/// Has strace send SIGKILL at each `fsync` of a migration in turn. There is one before and one
/// after every rename, so this visits each state that the directory passes through.
@Tag("long")
final class MigrationKillTest {
    private static final int KILLED = 128 + 9;

    @TempDir Path directory;

    public static void main(String[] arguments) throws IOException {
        Migration.run(new NodeFiles(StateDirectory.open(Path.of(arguments[0]))));
    }

    @Test
    void losesNothingAtAnyStep() throws IOException, InterruptedException {
        Path reference = directory.resolve("reference");
        Migration.run(StateSamples.copy("4000774/b", reference));
        int step = 0;
        int exit;
        do {
            step++;
            Path state = directory.resolve("step" + step);
            NodeFiles files = StateSamples.copy("4000774/b", state);
            exit = migrateUntil(step, state);
            Migration.run(files);

            Map<String, String> result = StateSamples.contents(state);

            assertEquals(StateSamples.contents(reference), result, "step " + step);
        } while (exit == KILLED);
        assertEquals(0, exit);
        assertTrue(step > 2 * 14, "14 files are written, but the last step was " + step);
    }

    private static int migrateUntil(int step, Path state) throws IOException, InterruptedException {
        String classes =
                System.getProperty("java.class.path")
                        + ":"
                        + System.getProperty("jdk.module.path", "");
        return new ProcessBuilder(
                        "strace",
                        "-f",
                        "-o",
                        "/dev/null",
                        "--trace=fsync",
                        "--inject=fsync:signal=KILL:when=" + step,
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        classes,
                        MigrationKillTest.class.getName(),
                        state.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
    }
}
