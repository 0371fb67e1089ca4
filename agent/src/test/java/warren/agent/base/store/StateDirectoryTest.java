// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    @TempDir Path parent;

    @Test
    void onlyTheOwnerHasAccess() throws IOException {
        StateDirectory state = StateDirectory.open(parent.resolve("warren"));
        state.write("secret", "x".getBytes(UTF_8));
        assertEquals("rwx------", mode(parent.resolve("warren")));
        assertEquals("rw-------", mode(state.path("secret")));
    }

    @Test
    void restrictsLooseDirectoryPermissions() throws IOException {
        Path open = Files.createDirectory(parent.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertNull(StateDirectory.open(open).read("nothing"));
        assertEquals("rwx------", mode(open));
    }

    @Test
    void replacesAFileAndLeavesNoTemporaryFile() throws IOException {
        StateDirectory state = StateDirectory.open(parent.resolve("warren"));
        state.write("file", "a long first content".getBytes(UTF_8));
        Files.writeString(state.path("file.new"), "left by a crash");
        state.write("file", "short".getBytes(UTF_8));
        assertArrayEquals("short".getBytes(UTF_8), state.read("file"));
        try (Stream<Path> files = Files.list(parent.resolve("warren"))) {
            assertEquals(List.of(state.path("file")), files.toList());
        }
    }

    @Test
    void aFailedWriteKeepsTheOldContent() throws IOException {
        StateDirectory state = StateDirectory.open(parent.resolve("warren"));
        state.write("file", "old".getBytes(UTF_8));
        Files.createDirectory(state.path("file.new"));
        Files.createFile(state.path("file.new").resolve("in the way"));
        assertThrows(IOException.class, () -> state.write("file", "new".getBytes(UTF_8)));
        assertArrayEquals("old".getBytes(UTF_8), state.read("file"));
    }

    @Test
    void restoresRemovedFiles() throws IOException {
        StateDirectory state = StateDirectory.open(parent.resolve("warren"));
        state.write("identity", "me".getBytes(UTF_8));
        state.write("gone", "x".getBytes(UTF_8));
        state.delete("gone");
        Files.delete(state.path("identity"));
        Files.delete(parent.resolve("warren"));
        assertNull(state.repair());
        assertArrayEquals("me".getBytes(UTF_8), Files.readAllBytes(state.path("identity")));
        try (Stream<Path> files = Files.list(parent.resolve("warren"))) {
            assertEquals(List.of(state.path("identity")), files.toList());
        }
    }

    @Test
    void reportsADirectoryThatCannotBeCreated() throws IOException {
        Path directory = parent.resolve("warren");
        StateDirectory state = StateDirectory.open(directory);
        state.write("identity", "me".getBytes(UTF_8));
        Files.delete(state.path("identity"));
        Files.delete(directory);
        Files.createFile(directory); // stops root too, unlike a read-only directory
        String problem = state.repair().line();
        assertTrue(problem.contains(directory.toString()), problem);
        Files.delete(directory);
        assertNull(state.repair());
        assertArrayEquals("me".getBytes(UTF_8), state.read("identity"));
    }

    @Test
    void theLockNamesItsProcessAndIsFreeAfterClosing() throws IOException {
        Path file = parent.resolve("agent.lock");
        try (AgentLock first = AgentLock.take(file)) {
            assertTrue(first != null);
            // A second agent must be a second process: `TwoAgentsTest` starts one.
            assertEquals(Long.toString(ProcessHandle.current().pid()), Files.readString(file));
        }
        try (AgentLock again = AgentLock.take(file)) {
            assertTrue(again != null);
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
