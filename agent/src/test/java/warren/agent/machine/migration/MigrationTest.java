// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epochs;

final class MigrationTest {
    private static final String SAMPLE = "4000774/b";

    @TempDir Path directory;

    @Test
    void keepsAPrivateBackupUntilTheNodeLeaves() throws IOException {
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        Map<String, String> original = StateSamples.contents(directory);
        original.keySet().removeIf(name -> name.startsWith("handshake-"));
        Migration.run(files);

        Path backup = directory.resolve("format-1");
        assertEquals(original, StateSamples.contents(backup));
        assertEquals("rwx------", mode(backup));
        assertEquals("rw-------", mode(backup.resolve("identity")));

        files.forget();
        assertFalse(Files.exists(backup));
        assertTrue(
                StateSamples.contents(directory).keySet().stream()
                        .allMatch(name -> name.startsWith("handshake-")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1/identity",
                "format-1/evictions",
                "format-1/records",
                "migrating",
                "identity",
                "secrets",
                "addresses",
                "pending-peers",
                "flat-overlay",
                "records"
            })
    void resumesAfterAFailedWrite(String name, @TempDir Path reference) throws IOException {
        Migration.run(StateSamples.copy(SAMPLE, reference));
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        Path obstacle = Files.createDirectories(directory.resolve(name + ".new/obstacle"));
        assertThrows(IOException.class, () -> Migration.run(files));

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        Files.writeString(obstacle.getParent(), "half a file");
        Migration.run(files);

        assertEquals(StateSamples.contents(reference), StateSamples.contents(directory));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "identity",
                "wireguard.key",
                "secrets",
                "evictions",
                "node.json",
                "addresses",
                "containers.json",
                "records"
            })
    void namesADamagedFileAndChangesNothing(String name) throws IOException {
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        Path file = directory.resolve(name);
        byte[] whole = Files.readAllBytes(file);
        for (int length : new int[] {0, whole.length / 2}) {
            Files.write(file, Arrays.copyOf(whole, length));
            Map<String, String> before = StateSamples.contents(directory);

            IOException e =
                    assertThrows(
                            IOException.class,
                            () -> {
                                Migration.run(files);
                                files.load();
                            });

            assertTrue(
                    e.getMessage().matches(".*" + Pattern.quote(file.toString()) + "(: | \\().+"),
                    e.getMessage());
            assertEquals(before, StateSamples.contents(directory));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "7, 1, 1", "4 3 1, 4, 3", "9 8 1, 2, 2", "2 2 1, 2, 2", "3 900 2, 2, 2"})
    void convertsAnySecretHistoryToAValidChain(String numbers, int length, int kept) {
        Random random = new Random(1);
        ClusterId cluster = ClusterId.random(random);
        List<ClusterSecret> old =
                Stream.of(numbers.split(" "))
                        .map(
                                it ->
                                        new ClusterSecret(
                                                Integer.parseInt(it),
                                                ClusterSecret.random(random).toBytes()))
                        .toList();

        Epochs line =
                new Epochs(
                        SecretConversion.convert(old, List.of(), Identity.generate(random), cluster)
                                .epochs());

        assertTrue(line.isSound(cluster));
        assertEquals(old.getFirst(), line.newest().secret());
        assertEquals(length, line.held().size());
        assertEquals(kept, line.secrets().stream().filter(old::contains).count());
    }

    @Test
    void restoringOnlyTheOldRecordsDoesNotUndoLaterChanges() throws IOException {
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        Migration.run(files);
        Files.write(
                directory.resolve("records"),
                Files.readAllBytes(directory.resolve("format-1/records")));
        Map<String, String> before = StateSamples.contents(directory);

        IOException e = assertThrows(IOException.class, () -> Migration.run(files));

        assertTrue(e.getMessage().contains("is already migrated"), e.getMessage());
        assertEquals(before, StateSamples.contents(directory));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
