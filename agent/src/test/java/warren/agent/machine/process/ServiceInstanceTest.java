// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Eventually;

/// A second JVM holds the lock, as a relay without a build stamp.
class ServiceInstanceTest {
    @TempDir Path directory;

    public static void main(String[] arguments) throws IOException {
        try (FileChannel table =
                        FileChannel.open(
                                Path.of(arguments[0]),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = table.lock()) {
            System.out.println();
            System.in.read();
        }
    }

    private ServiceInstance instance(String script) {
        return ServiceInstance.relay(
                new ProcessStarter(List.of("sh", "-c", script), Map.of("WARREN_BUILD", "new")),
                directory);
    }

    @Test
    void stopsTheOldRelayOnlyWhenItsReplacementIsWaiting() throws IOException {
        Files.createFile(directory.resolve("members"));
        String classes =
                System.getProperty("java.class.path")
                        + ":"
                        + System.getProperty("jdk.module.path", "");
        Process old =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:-UsePerfData",
                                "-cp",
                                classes,
                                getClass().getName(),
                                directory.resolve("indices").toString())
                        .start();
        try {
            assertEquals('\n', old.getInputStream().read());
            ServiceInstance broken = instance("echo no runtime");
            Eventually.holds("it gives up", () -> broken.ensure() && broken.problem() != null);
            assertTrue(broken.problem().line().contains("no runtime"));
            assertTrue(old.isAlive());

            ServiceInstance working =
                    instance(
                            "touch $WARREN_STANDBY; while [ -e $WARREN_STANDBY ]; do sleep 0.05; done; echo ready");
            Eventually.holds(
                    "the old relay exits",
                    () -> !old.isAlive() || (working.ensure() && !old.isAlive()));
            assertNull(working.problem());

            assertThrows(
                    IOException.class,
                    () -> {
                        while (!broken.ensure()) {
                            Thread.sleep(10);
                        }
                    });
            assertNull(broken.problem(), "a process that has exited is not outdated");
        } finally {
            old.destroyForcibly();
        }
    }
}
