// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileTest {
    @TempDir Path root;

    private StateFile<Map<String, Integer>> open(Path directory) {
        return new StateFile<>(
                StateDirectory.open(directory),
                "numbers",
                Map.of(),
                it -> StateFile.parseLines(it, key -> key, Integer::valueOf),
                it -> StateFile.encodeLines(it, key -> key));
    }

    @Test
    void theEmptyValueIsAMissingFile() throws IOException {
        var file = open(root);
        assertEquals(Map.of(), file.load());
        file.save(Map.of("a", 1));
        assertEquals(Map.of("a", 1), open(root).load());
        file.save(Map.of());
        assertFalse(Files.exists(root.resolve("numbers")));
    }

    @Test
    void anUnchangedValueIsNotWrittenAgain() throws IOException {
        var file = open(root);
        file.save(Map.of("a", 1));
        Files.delete(root.resolve("numbers"));
        file.save(Map.of("a", 1));
        assertFalse(Files.exists(root.resolve("numbers")));
    }

    @Test
    void theOwnerDecidesWhatDamageMeans() throws IOException {
        Files.writeString(root.resolve("numbers"), "a one\n");
        var file = open(root);
        assertThrows(IllegalArgumentException.class, file::load);
        file.save(file.loadUnlessDamaged());
        assertEquals("a one\n", Files.readString(root.resolve("numbers")), "kept until a change");
        file.save(Map.of("a", 1));
        assertEquals(Map.of("a", 1), open(root).load());
    }

    @Test
    void onlyADisposableFileMayBeUnreadable() throws IOException {
        Files.createDirectory(root.resolve("numbers"));
        var file = open(root);
        assertThrows(IOException.class, file::loadUnlessDamaged);
        file.save(file.loadOrEmpty());
        assertTrue(Files.exists(root.resolve("numbers")));
    }

    /// A write can fail after it has replaced the file.
    @Test
    void theEarlierValueIsWrittenAgainAfterAFailure() throws IOException {
        var file = open(root);
        file.save(Map.of("a", 1));
        Path obstacle = Files.createDirectories(root.resolve("numbers.new/obstacle"));
        assertFalse(file.trySave(Map.of("a", 2)));
        assertFalse(file.has(Map.of("a", 1)));
        Files.delete(obstacle);
        assertTrue(file.trySave(Map.of("a", 2)));
        assertEquals(Map.of("a", 2), open(root).load());
    }
}
