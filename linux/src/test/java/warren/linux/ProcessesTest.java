// SPDX-License-Identifier: Apache-2.0
package warren.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.linux.testing.LeakCheck;
import warren.linux.testing.Programs;

@Timeout(180)
@ExtendWith(LeakCheck.class)
final class ProcessesTest {
    @Test
    void aChildLeavesTheSessionOfItsParent() throws Exception {
        Process child = Programs.startJava(DetachingChild.class, "");
        assertEquals(
                "detached",
                new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
        assertEquals(0, child.waitFor());
    }

    @Test
    void findsALockHolderWhileOtherLocksChange(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("held");
        Process child = Programs.startJava(LockingChild.class, file.toString());
        try {
            assertEquals('\n', child.getInputStream().read());
            for (int i = 0; i < 2000; i++) {
                assertEquals(Optional.of(child.toHandle()), Processes.lockHolder(file));
            }
        } finally {
            child.destroyForcibly().waitFor();
        }
        assertEquals(Optional.empty(), Processes.lockHolder(file));
    }

    @Test
    void detectsRoot() throws Exception {
        Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        assertEquals(user.equals(0), Processes.isRoot());
    }
}
