// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.net.PublicKey;
import warren.tunnel.files.ServiceFiles;
import warren.tunnel.files.TimestampFiles;
import warren.wireguard.IncreasingTimestamps;
import warren.wireguard.Tai64n;
import warren.wireguard.TimestampSource;

/// Handshake timestamps that never decrease, even if the clock is set back or the process restarts.
/// For each of our public keys, a file `DIRECTORY/handshake-HASH` keeps a bound as 24 hexadecimal
/// digits. If files cannot be written, the tunnel still works; but if the clock is then set back
/// across a restart, peers may refuse handshakes until the clock has caught up. Thread-safe.
final class StoredTimestamps implements TimestampSource {
    private static final System.Logger LOG = System.getLogger(StoredTimestamps.class.getName());

    private final InstantSource clock;
    private final Path directory;
    private final Object lock = new Object();

    @GuardedBy("lock")
    private TimestampSource current;

    @GuardedBy("lock")
    private @Nullable PublicKey owner;

    @GuardedBy("lock")
    private boolean warned;

    /// Set by [#keepFileOpen], and open until the process exits.
    @GuardedBy("lock")
    private @Nullable FileChannel openFile;

    /// @param directory of the files; created if it is missing
    StoredTimestamps(InstantSource clock, Path directory) {
        this.clock = clock;
        this.directory = directory;
        this.current = inMemory();
    }

    @Override
    public byte[] next() {
        synchronized (lock) {
            return current.next();
        }
    }

    /// Continues after the last timestamp of this key. Called when the tunnel's key changes, with
    /// null for no key.
    void use(@Nullable PublicKey key) {
        synchronized (lock) {
            if (Objects.equals(key, owner)) {
                return; // loading again would skip the rest of the reserved minute
            }
            owner = key;
            if (openFile != null) {
                return; // the key's own file is out of reach, so the timestamps just keep rising
            }
            if (key == null) {
                current = inMemory();
                return;
            }
            Path file = file(key);
            current = new IncreasingTimestamps(clock, read(file), bound -> write(file, bound));
        }
    }

    /// Like [#use], and deletes the file of the previous key, which is never used again.
    void replace(@Nullable PublicKey key) {
        synchronized (lock) {
            PublicKey retired = owner;
            use(key);
            if (retired == null || Objects.equals(retired, key)) {
                return;
            }
            if (openFile != null) {
                current = storedIn(openFile, Tai64n.ZERO);
                return;
            }
            try {
                Files.deleteIfExists(file(retired));
            } catch (IOException e) {
                warn(String.valueOf(e.getMessage()));
            }
        }
    }

    /// Opens the current key's file, for a process that is about to lose access to the directory.
    /// From now on, the bounds of all keys go to that file; see [TimestampFiles#rename].
    void keepFileOpen() {
        synchronized (lock) {
            if (owner == null) {
                return;
            }
            Path file = file(owner);
            Tai64n bound = read(file);
            try {
                // This creates a missing file, and replaces a damaged one.
                if (bound.isAfter(Tai64n.ZERO) || write(file, bound)) {
                    openFile = FileChannel.open(file, StandardOpenOption.WRITE);
                    current = storedIn(openFile, bound);
                }
            } catch (IOException e) {
                warn(String.valueOf(e.getMessage()));
            }
        }
    }

    private TimestampSource storedIn(FileChannel channel, Tai64n start) {
        return new IncreasingTimestamps(
                clock,
                start,
                bound -> {
                    try {
                        store(channel, bound);
                        return true;
                    } catch (IOException e) {
                        warn(String.valueOf(e.getMessage()));
                        return false;
                    }
                });
    }

    private Path file(PublicKey key) {
        return TimestampFiles.of(directory, key);
    }

    private TimestampSource inMemory() {
        return new IncreasingTimestamps(clock, Tai64n.ZERO, IncreasingTimestamps.Reservation.NONE);
    }

    private Tai64n read(Path file) {
        // A compromised predecessor may have written any amount.
        try (InputStream in = Files.newInputStream(file)) {
            String text =
                    new String(in.readNBytes(4 * Tai64n.LENGTH), StandardCharsets.US_ASCII).strip();
            if (text.length() == 2 * Tai64n.LENGTH) {
                return Tai64n.read(HexFormat.of().parseHex(text), 0);
            }
            warn(file + " is not a timestamp");
        } catch (NoSuchFileException _) { // the first use of this key
            return Tai64n.ZERO;
        } catch (IOException | IllegalArgumentException e) {
            warn(String.valueOf(e.getMessage()));
        }
        return Tai64n.ZERO;
    }

    /// Called under the lock.
    private boolean write(Path file, Tai64n bound) {
        try {
            if (!Files.isDirectory(directory)) {
                ServiceFiles.createDirectory(directory);
            }
            Path temporary = Files.createTempFile(directory, ".handshake", "");
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                store(channel, bound);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
            return true;
        } catch (AtomicMoveNotSupportedException e) {
            throw new IllegalStateException("within one directory", e);
        } catch (IOException e) {
            warn(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /// The line has a fixed length and lies within one disk sector, so overwriting it is atomic.
    private static void store(FileChannel channel, Tai64n bound) throws IOException {
        String line = TimestampFiles.content(bound);
        ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            channel.write(bytes, bytes.position());
        }
        channel.force(true);
    }

    private void warn(String why) {
        synchronized (lock) {
            if (warned) {
                return;
            }
            warned = true;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "Handshake timestamps are not kept across restarts: {0}",
                why);
    }
}
