// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import warren.linux.privilege.PinnedFile;

/// Follows the settings file of the relay or the WebSocket process, also after the process has
/// given up root. The agent replaces the file by renaming, and removes it to stop the process.
/// Used by one thread at a time.
public final class SettingsWatch implements AutoCloseable {

    private static final int MAX_BYTES = 4 << 20;

    private final WatchService service;
    private final PinnedFile directory;
    private final Path file;
    private String text;

    private SettingsWatch(Path directory, String name) throws IOException {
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
        return new SettingsWatch(directory, name);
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
    /// @throws java.nio.file.NoSuchFileException once the file is removed
    public void awaitChange() throws IOException, InterruptedException {
        String before = text;
        while (text.equals(before)) {
            WatchKey key = service.take();
            key.pollEvents();
            key.reset();
            text = read(directory.path().resolve(file.getFileName()));
        }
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
