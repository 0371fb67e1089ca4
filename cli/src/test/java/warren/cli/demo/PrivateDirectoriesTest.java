// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateDirectoriesTest {
    /// Process IDs stay below 2^22.
    private static final String KILLED = "warren-demo-999999999-mount-point";

    private static final String RUNNING = "warren-demo-1-mount-point";

    private Path directory;

    @BeforeEach
    void chooseDirectory(@TempDir Path parent) {
        directory = parent.resolve("warren");
    }

    @Test
    void removesWhatItCreated() throws IOException {
        runDemo();
        assertFalse(Files.exists(directory));
    }

    @Test
    void removesWhatAKilledDemoCreated() throws IOException {
        create(KILLED);
        runDemo();
        assertFalse(Files.exists(directory));
    }

    @Test
    void keepsAnEmptyDirectoryOfTheHost() throws IOException {
        create();
        runDemo();
        assertEquals(List.of(), names());
    }

    @Test
    void keepsADirectoryThatAnotherDemoUses() throws IOException {
        create(KILLED, RUNNING);
        runDemo();
        assertEquals(List.of(RUNNING), names());
    }

    @Test
    void keepsADirectoryThatANodeHasStartedToUse() throws IOException {
        create(KILLED, "identity");
        runDemo();
        assertEquals(List.of("identity"), names());
    }

    private void runDemo() throws IOException {
        Cleanup cleanup = new Cleanup();
        PrivateDirectories.prepare(List.of(directory), cleanup);
        assertEquals(List.of(), cleanup.run());
    }

    private void create(String... files) throws IOException {
        Files.createDirectory(directory);
        for (String file : files) {
            Files.createFile(directory.resolve(file));
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
