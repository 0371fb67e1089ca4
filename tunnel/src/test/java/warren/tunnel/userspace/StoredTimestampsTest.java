// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.net.PublicKey;
import warren.tunnel.files.TimestampFiles;
import warren.wireguard.Tai64n;

class StoredTimestampsTest {
    private static final PublicKey KEY = new PublicKey(HexFormat.of().parseHex("a1".repeat(32)));
    private static final PublicKey OTHER = new PublicKey(HexFormat.of().parseHex("b2".repeat(32)));

    @TempDir Path temporary;
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void timestampsIncreaseDespiteClockResetAndRestart() {
        Tai64n before = next(restarted(KEY));
        now = now.minus(Duration.ofDays(400));
        assertTrue(next(restarted(KEY)).isAfter(before));
    }

    @Test
    void settingTheSameKeyAgainDoesNotRunAhead() {
        StoredTimestamps timestamps = restarted(KEY);
        Tai64n first = next(timestamps);
        for (int i = 0; i < 100; i++) {
            timestamps.use(KEY);
            now = now.plusMillis(20);
        }
        assertTrue(next(timestamps).seconds() - first.seconds() < 5);
    }

    @Test
    void eachKeyHasAnOwnerOnlyFile() throws IOException {
        next(restarted(KEY));
        next(restarted(OTHER));
        try (var listing = Files.list(directory())) {
            List<Path> files = listing.toList();
            assertEquals(2, files.size());
            for (Path file : files) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            }
        }
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory())));
    }

    @Test
    void aDamagedFileIsReplaced() throws IOException {
        next(restarted(KEY));
        Path file;
        try (var listing = Files.list(directory())) {
            file = listing.findFirst().orElseThrow();
        }
        for (String damage : List.of("", "zz", "x".repeat(24), "00".repeat(400))) {
            Files.writeString(file, damage);
            Tai64n made = next(restarted(KEY));
            now = now.minusSeconds(10);
            assertTrue(next(restarted(KEY)).isAfter(made), damage);
        }
    }

    @Test
    void toleratesAnUnwritableDirectory() throws IOException {
        Files.createFile(directory());
        StoredTimestamps timestamps = restarted(KEY);
        Tai64n first = next(timestamps);
        assertTrue(next(timestamps).isAfter(first));
        assertTrue(Files.isRegularFile(directory()));
    }

    @Test
    void withoutAKeyNothingIsKept() {
        StoredTimestamps timestamps = restarted(KEY);
        timestamps.use(null);
        assertTrue(next(timestamps).isAfter(Tai64n.ZERO));
        assertFalse(Files.exists(directory()));
    }

    @Test
    void anOpenFileKeepsTheBoundWithoutTheDirectoryAndAcrossARotation() throws IOException {
        StoredTimestamps confined = restarted(KEY);
        confined.keepFileOpen();
        Path hidden = Files.move(directory(), temporary.resolve("hidden"));
        next(confined);
        now = now.plus(Duration.ofDays(1));
        confined.replace(OTHER);
        Tai64n before = next(confined);
        Files.move(hidden, directory());
        TimestampFiles.rename(directory(), KEY, OTHER);

        now = now.minus(Duration.ofDays(400));
        StoredTimestamps successor = restarted(OTHER);
        successor.keepFileOpen();

        assertTrue(next(successor).isAfter(before));
    }

    @Test
    void onlyAFileWithoutABoundCountsAsUnused() throws IOException {
        restarted(KEY).keepFileOpen();
        next(restarted(OTHER));
        assertTrue(Files.exists(TimestampFiles.of(directory(), KEY)));

        TimestampFiles.deleteUnused(directory());

        assertFalse(Files.exists(TimestampFiles.of(directory(), KEY)));
        assertTrue(Files.exists(TimestampFiles.of(directory(), OTHER)));
    }

    private StoredTimestamps restarted(PublicKey key) {
        StoredTimestamps timestamps = new StoredTimestamps(() -> now, directory());
        timestamps.use(key);
        return timestamps;
    }

    private Path directory() {
        return temporary.resolve("warren");
    }

    private static Tai64n next(StoredTimestamps timestamps) {
        return Tai64n.read(timestamps.next(), 0);
    }
}
