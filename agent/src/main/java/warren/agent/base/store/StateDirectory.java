// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;

/// A private directory whose files are replaced atomically. Thread-safe as long as no two threads
/// write the same file: each file has one owner.
///
/// It also keeps each file's content in memory, and restores removed or truncated files
/// ([#repair]). They hold the node's identity, which would otherwise be lost at the next restart.
public final class StateDirectory {
    private static final Logger LOG = System.getLogger(StateDirectory.class.getName());

    private static final Set<PosixFilePermission> DIRECTORY_MODE =
            PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> FILE_MODE =
            PosixFilePermissions.fromString("rw-------");

    /// A larger state file is not Warren's. It is refused before it is read into memory.
    private static final long FILE_LIMIT = 64L << 20;

    /// With less free space than this, the disk counts as full until a test file could be written.
    private static final long MIN_FREE_BYTES = 1L << 20;

    private static final String PROBE = "probe";
    private static final int PROBE_BYTES = 16 << 10;

    private final Path directory;

    /// The content of the files, as last read or written. Guarded by `this`.
    private final Map<String, byte[]> cache = new HashMap<>();

    /// The directories that hold a copy of a file, by its name. Guarded by `this`.
    private final Map<String, StateDirectory> mirrors = new HashMap<>();

    /// Whether the last write failed. Guarded by `this`.
    private boolean failing;

    /// Finding it reads the list of mounts, which grows with the containers. Guarded by `this`.
    private @Nullable FileStore disk;

    private StateDirectory(Path directory) {
        this.directory = directory;
    }

    /// Opens the directory, which need not exist: the first write creates it.
    public static StateDirectory open(Path directory) {
        return new StateDirectory(directory);
    }

    public Path path(String name) {
        return directory.resolve(name);
    }

    /// The whole file; null if it does not exist.
    public synchronized byte @Nullable [] read(String name) throws IOException {
        Path file = path(name);
        try {
            if (Files.isDirectory(directory)) {
                restrictPermissions();
            }
            if (Files.size(file) > FILE_LIMIT) {
                throw new IOException(file + ": larger than any state file that Warren writes");
            }
            byte[] content = Files.readAllBytes(file);
            cache(name, content);
            return content;
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    /// The parsed content of a file that must not be damaged.
    ///
    /// @param parser throws [IllegalArgumentException] for a damaged file
    public <T> T read(String name, Function<byte[], T> parser, T missing) throws IOException {
        byte[] file = read(name);
        try {
            return file == null ? missing : parser.apply(file);
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot use " + path(name) + ": " + e.getMessage(), e);
        }
    }

    /// The parsed content of a file; null if the file is missing or damaged.
    ///
    /// @param parser throws [IllegalArgumentException] for a damaged file
    public <T> @Nullable T readIfIntact(String name, Function<byte[], T> parser)
            throws IOException {
        byte[] file = read(name);
        try {
            return file == null ? null : parser.apply(file);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Replaces the file. When this returns, the new content survives a power failure. When it
    /// throws, the old content is still there.
    public synchronized void write(String name, byte[] content) throws IOException {
        try {
            replace(name, content);
            cache(name, content);
            updateMirror(name, content);
            failing = false;
        } catch (IOException e) {
            failing = true;
            throw StateProblems.notSaved(path(name), reason(e), e);
        }
    }

    /// Writes `content` to another directory, and from now on every new version of the file.
    ///
    /// @param content null if the file does not exist
    public synchronized void mirror(String name, byte @Nullable [] content, StateDirectory to) {
        mirrors.put(name, to);
        if (content != null) {
            updateMirror(name, content);
        }
    }

    /// A failure is not fatal, but must not leave an outdated copy.
    private void updateMirror(String name, byte[] content) {
        StateDirectory mirror = mirrors.get(name);
        if (mirror == null) {
            return;
        }
        try {
            mirror.write(name, content);
        } catch (IOException e) {
            try {
                mirror.delete(name);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            LOG.log(Level.WARNING, "no backup copy reason={0}", e.getMessage());
        }
    }

    /// Like [#write], and then overwrites the previous content with zeros, unless a link such as a
    /// backup's still refers to it.
    public void writeAndWipe(String name, byte[] content) throws IOException {
        Path file = path(name);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                || !Files.isWritable(file)
                || !Files.getAttribute(file, "unix:nlink").equals(1)) {
            write(name, content);
            return;
        }
        try (FileChannel previous = FileChannel.open(file, StandardOpenOption.WRITE)) {
            write(name, content);
            try {
                previous.write(ByteBuffer.allocate((int) Math.min(previous.size(), FILE_LIMIT)));
                previous.force(true);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "cannot wipe the previous {0} reason={1}", file, reason(e));
            }
        }
    }

    public synchronized void delete(String name) throws IOException {
        StateDirectory mirror = mirrors.get(name);
        if (mirror != null) {
            mirror.delete(name);
        }
        uncache(name);
        if (Files.deleteIfExists(path(name))) {
            forceDirectory();
        }
    }

    /// Creates a subdirectory if necessary. [#repair] does not restore its files.
    public StateDirectory subdirectory(String name) throws IOException {
        try {
            Files.createDirectories(
                    path(name), PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
            forceDirectory();
        } catch (IOException e) {
            throw new IOException("cannot create " + path(name) + ": " + reason(e), e);
        }
        return open(path(name));
    }

    /// Deletes a subdirectory with its files. It does not follow a symbolic link.
    public void deleteSubdirectory(String name) throws IOException {
        if (Files.exists(path(name))) {
            try (Stream<Path> tree = Files.walk(path(name))) {
                for (Path file : tree.toList().reversed()) {
                    Files.delete(file);
                }
            }
            forceDirectory();
        }
    }

    /// Restores files that were removed or truncated, and checks that files can be written.
    ///
    /// @return what is wrong and what to do; null if there is no problem
    public synchronized @Nullable Diagnosis repair() {
        try {
            for (Map.Entry<String, byte[]> file : cache.entrySet()) {
                if (isLost(path(file.getKey()), file.getValue())) {
                    replace(file.getKey(), file.getValue());
                    LOG.log(Level.WARNING, "restored state file {0}", path(file.getKey()));
                }
            }
            if (failing || !looksWritable()) {
                replace(PROBE, new byte[PROBE_BYTES]);
                Files.delete(path(PROBE));
            }
            failing = false;
            return null;
        } catch (IOException e) {
            failing = true;
            return StateProblems.unwritable(directory, reason(e));
        }
    }

    /// Whether the file is missing or holds only the beginning of `content`, so that rewriting it
    /// loses nothing.
    private static boolean isLost(Path file, byte[] content) throws IOException {
        if (!Files.exists(file)) {
            return true;
        }
        if (Files.size(file) >= content.length) {
            return false;
        }
        byte[] rest = Files.readAllBytes(file);
        boolean truncated = Arrays.mismatch(rest, content) == rest.length;
        Arrays.fill(rest, (byte) 0);
        return truncated;
    }

    /// Wipes the cached contents, so that [#repair] restores nothing. Call it before files may be
    /// replaced from outside.
    public synchronized void clearCache() {
        cache.values().forEach(content -> Arrays.fill(content, (byte) 0));
        cache.clear();
    }

    private void cache(String name, byte[] content) {
        uncache(name);
        cache.put(name, content.clone());
    }

    private void uncache(String name) {
        byte[] last = cache.remove(name);
        if (last != null) {
            Arrays.fill(last, (byte) 0); // it may hold a key
        }
    }

    private boolean looksWritable() throws IOException {
        if (!Files.isWritable(directory)) {
            return false;
        }
        if (disk == null) {
            disk = Files.getFileStore(directory);
        }
        return disk.getUnallocatedSpace() >= MIN_FREE_BYTES;
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "it is gone";
        }
        String reason = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
        return reason == null ? e.getClass().getSimpleName() : reason;
    }

    private void replace(String name, byte[] content) throws IOException {
        if (Files.isDirectory(directory)) {
            restrictPermissions();
        } else {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
        }
        Path next = path(name + ".new");
        Files.deleteIfExists(next);
        try {
            writeForced(next, content);
            Files.move(
                    next,
                    path(name),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(next);
            throw e;
        }
        forceDirectory();
    }

    private void restrictPermissions() throws IOException {
        if (!Files.getPosixFilePermissions(directory).equals(DIRECTORY_MODE)) {
            Files.setPosixFilePermissions(directory, DIRECTORY_MODE);
        }
    }

    private static void writeForced(Path file, byte[] content) throws IOException {
        var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        var mode = PosixFilePermissions.asFileAttribute(FILE_MODE);
        try (FileChannel channel = FileChannel.open(file, options, mode)) {
            ByteBuffer left = ByteBuffer.wrap(content);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
    }

    /// Forces the directory to disk. Only then does a rename survive a power failure: `fsync(2)`,
    /// notes.
    private void forceDirectory() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
