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

    private Path place;

    @BeforeEach
    void choosePlace(@TempDir Path directory) {
        place = directory.resolve("warren");
    }

    @Test
    void removesWhatItCreated() throws IOException {
        runDemo();
        assertFalse(Files.exists(place));
    }

    @Test
    void removesWhatAKilledDemoCreated() throws IOException {
        create(KILLED);
        runDemo();
        assertFalse(Files.exists(place));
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
        PrivateDirectories.prepare(List.of(place), cleanup);
        assertEquals(List.of(), cleanup.run());
    }

    private void create(String... files) throws IOException {
        Files.createDirectory(place);
        for (String file : files) {
            Files.createFile(place.resolve(file));
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(place)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
