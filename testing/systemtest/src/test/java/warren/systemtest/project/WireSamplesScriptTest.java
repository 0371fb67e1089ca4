// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.lab.Command;
import warren.lab.Fixtures;

/// The generators of `testing/systemtest/wire-samples` use internal classes, and Maven does not
/// compile them.
@Tag("long")
final class WireSamplesScriptTest {
    @Test
    void thisBuildWritesEverySampleThatTheLastReleaseHas(@TempDir Path output) {
        String jdk = "JAVA_HOME=" + System.getProperty("java.home");
        // The script starts many JVMs, which takes minutes beside the other system tests.
        Command.run(
                        List.of("env", jdk, "./wire-samples", "next", output.toString()),
                        "",
                        Duration.ofMinutes(10))
                .orFail();

        assertEquals(samples(Path.of("../.."), Fixtures.LAST_RELEASE), samples(output, "next"));
    }

    private static String samples(Path root, String release) {
        String script =
                "cd \"$1\" && find */src/test/resources/wire/$2 -type f ! -empty -printf '%P\\n' | sort";
        return Command.run("bash", "-o", "pipefail", "-c", script, "bash", root.toString(), release)
                .orFail()
                .out();
    }
}
