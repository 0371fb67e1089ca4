// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import warren.linux.privilege.PinnedFile;

/// Follows the settings file of the relay or the WebSocket process, also after the process has
/// given up root. The agent replaces the file by renaming, and removes it to stop the process.
/// Used by one thread at a time.
///
/// After a rollback, the process meets an agent of version 0.2.0 or earlier. That agent writes
/// files that only root can read, and its systemd unit may not signal other users' processes. So
/// the process keeps its settings if it cannot read the new ones, and notices by itself when the
/// agent releases its replacement; see [warren.tunnel.Standby].
public final class SettingsWatch implements AutoCloseable {
    /// Starts the name of the file by which a replacement says that it is waiting.
    public static final String STANDBY_PREFIX = ".standby-";

    /// A replacement that has waited this long deletes its file itself, and exits.
    public static final Duration STANDBY_TIMEOUT = Duration.ofMinutes(1);

    private static final int MAX_BYTES = 4 << 20;

    private final WatchService service;
    private final PinnedFile directory;
    private final Path file;
    private final LongSupplier nanoTime;
    private final Map<String, Long> waitingSinceNanos = new HashMap<>();
    private String text;

    SettingsWatch(Path directory, String name, LongSupplier nanoTime) throws IOException {
        this.nanoTime = nanoTime;
        this.file = directory.resolve(name);
        this.service = directory.getFileSystem().newWatchService();
        try {
            directory.register(service, ENTRY_CREATE, ENTRY_DELETE);
            this.text = read(file);
            this.directory = PinnedFile.open(directory);
        } catch (IOException e) {
            service.close();
            throw e;
        }
    }

    /// @throws java.nio.file.NoSuchFileException if the file is missing
    public static SettingsWatch open(Path directory, String name) throws IOException {
        return new SettingsWatch(directory, name, System::nanoTime);
    }

    public Path file() {
        return file;
    }

    /// The file's content when it was last read.
    public String text() {
        return text;
    }

    /// Waits until [#text] has changed.
    ///
    /// @return false if this process must exit, because its replacement takes over
    /// @throws java.nio.file.NoSuchFileException once the file is removed
    public boolean awaitChange() throws IOException, InterruptedException {
        String before = text;
        while (text.equals(before)) {
            WatchKey key = service.take();
            for (WatchEvent<?> event : key.pollEvents()) {
                if (releasesReplacement(event)) {
                    return false;
                }
            }
            key.reset();
            try {
                text = read(directory.path().resolve(file.getFileName()));
            } catch (AccessDeniedException _) {
                // An earlier release wrote the file.
            }
        }
        return true;
    }

    private boolean releasesReplacement(WatchEvent<?> event) {
        String name = String.valueOf(event.context());
        if (name.startsWith(STANDBY_PREFIX) && event.kind().equals(ENTRY_CREATE)) {
            waitingSinceNanos.put(name, nanoTime.getAsLong());
            return false;
        }
        // The agent releases a replacement within seconds, so a late deletion is the timeout.
        Long since = waitingSinceNanos.remove(name);
        return since != null && nanoTime.getAsLong() - since < STANDBY_TIMEOUT.toNanos() / 2;
    }

    private static String read(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return new String(in.readNBytes(MAX_BYTES), UTF_8);
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
        service.close();
    }
}
