// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Set;
import warren.linux.EventFd;
import warren.linux.udp.UdpPort;
import warren.tunnel.files.ServiceFiles;

/// A relay from its start until its file `members` is removed.
public final class Relay {
    private static final System.Logger LOG = System.getLogger(Relay.class.getName());

    private Relay() {}

    /// Whether a relay runs with this directory: it holds a lock on its table.
    public static boolean isRunning(Path directory) throws IOException {
        return ServiceFiles.isLocked(directory.resolve("indices"));
    }

    /// Forwards in the calling thread, which must be a platform thread.
    ///
    /// @param ready runs once the relay listens
    public static void run(RelayOptions options, Runnable ready) throws IOException {
        Path table = options.directory().resolve("indices");
        try (Arena arena = Arena.ofConfined();
                EventFd changed = EventFd.open();
                UdpPort port = UdpPort.open(options.port())) {
            MembersFile file = MembersFile.follow(options.directory(), changed);
            try (FileChannel channel = open(table)) { // closing it frees the lock
                Forwarder forwarder =
                        new Forwarder(
                                new Indices(map(channel, arena)), new SecureRandom().nextLong());
                RelayLoop loop = new RelayLoop(arena, port, forwarder);
                LOG.log(System.Logger.Level.INFO, "Relay is ready: port={0}", port.port());
                ready.run();
                loop.run(file, changed);
                if (file.wasRemoved()) {
                    discard(table, channel);
                }
            }
        }
    }

    private static void discard(Path table, FileChannel channel) throws IOException {
        try {
            Files.deleteIfExists(table);
        } catch (AccessDeniedException _) { // the relay has given up root
            channel.truncate(0);
        }
    }

    private static FileChannel open(Path table) throws IOException {
        var access =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var options =
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        return FileChannel.open(table, options, access);
    }

    /// Maps the table of the relay before this one, or a new one. Writes a new one whole: without
    /// room in the file system, touching mapped memory would end the process.
    private static MemorySegment map(FileChannel table, Arena arena) throws IOException {
        if (table.tryLock() == null) {
            throw new IOException("another relay uses this directory");
        }
        if (table.size() != Indices.SIZE) {
            table.truncate(0);
            ByteBuffer zeros = ByteBuffer.allocate((int) Indices.SIZE);
            while (zeros.hasRemaining()) {
                table.write(zeros);
            }
        }
        return table.map(FileChannel.MapMode.READ_WRITE, 0, Indices.SIZE, arena);
    }
}
