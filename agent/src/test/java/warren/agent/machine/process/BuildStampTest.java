// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.tunnel.confine.Role;

final class BuildStampTest {
    @TempDir Path directory;
    private long nowNanos;

    @Test
    void aFailureIsReportedOnlyWhileTheProcessIsOutdated() throws IOException {
        BuildStamp stamp = stamp();
        assertTrue(stamp.isReplacementDue());
        stamp.replacementFailed(new IOException("it did not start"));
        assertFalse(stamp.isReplacementDue(), "it waits before it retries");

        nowNanos += Duration.ofMinutes(5).toNanos();
        assertTrue(stamp.isReplacementDue());
        assertNotNull(stamp.problem());

        stamp().started();
        assertFalse(stamp.isReplacementDue());
        assertNull(stamp.problem());
    }

    private BuildStamp stamp() {
        ProcessStarter starter = new ProcessStarter(List.of("false"), Map.of("WARREN_BUILD", "b"));
        return new BuildStamp(
                Role.TUNNEL, directory.resolve("build"), starter, () -> "process", () -> nowNanos);
    }
}
