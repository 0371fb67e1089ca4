// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import warren.linux.privilege.PinnedFile;
import warren.tunnel.files.UnixSockets;

/// The listening Unix socket of a tunnel and its name in the file system. Any process that can
/// connect can read the tunnel's private key, so only the socket's owner has access, from the
/// start. The socket is bound in a private directory and only then linked to its name; linking also
/// fails, rather than replace another process's socket. Thread-safe.
public final class UapiSocket implements AutoCloseable {
    /// Enough for a burst of connections; each is accepted at once.
    private static final int BACKLOG = 64;

    private final Path path;
    private final ServerSocketChannel channel;

    /// The socket's file, which a tunnel without root can no longer look up by name.
    private final PinnedFile file;

    private final Path realPath;

    private UapiSocket(Path path, ServerSocketChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        this.realPath = path.resolveSibling("").toRealPath().resolve(path.getFileName());
        this.file = PinnedFile.open(path);
    }

    /// Call it before creating anything.
    ///
    /// @throws IOException if a process listens at `name` in `directory`
    public static void refuseRunning(Path directory, String name) throws IOException {
        Path path = directory.resolve(name + ".sock");
        if (UnixSockets.accepts(path)) {
            throw new IOException(name + " is already running: " + path + " answers");
        }
    }

    /// Listens at `name` in `directory`, which is created if it is missing. Replaces a socket that
    /// a dead process left.
    ///
    /// @throws IOException if another process listens at that name already, or if the file system
    ///     refuses
    public static UapiSocket open(Path directory, String name) throws IOException {
        var ownerOnly = PosixFilePermissions.fromString("rwx------");
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(ownerOnly));
        }
        Path path = directory.resolve(name + ".sock");
        Path temporary = Files.createTempDirectory(directory, ".new");
        Path bound = temporary.resolve("s");
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(bound), BACKLOG);
            Files.setPosixFilePermissions(bound, PosixFilePermissions.fromString("rw-------"));
            link(directory, path, bound, name);
            return new UapiSocket(path, channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        } finally {
            Files.deleteIfExists(bound);
            Files.deleteIfExists(temporary);
        }
    }

    public Path path() {
        return path;
    }

    SocketChannel accept() throws IOException {
        return channel.accept();
    }

    /// Whether the name still belongs to this socket.
    boolean isInPlace() {
        try {
            return file.isAt(realPath);
        } catch (IOException _) { // in any case, no client can reach us by that name
            return false;
        }
    }

    /// Stops listening and removes the name, unless another process owns it by now. A tunnel that
    /// has given up root leaves the name for its successor, the agent or `wg` to remove.
    @Override
    public void close() throws IOException {
        boolean ours = isInPlace();
        channel.close();
        file.close();
        if (ours && Files.isWritable(path.resolveSibling(""))) {
            Files.deleteIfExists(path);
        }
    }

    private static void link(Path directory, Path path, Path bound, String name)
            throws IOException {
        try {
            Files.createLink(path, bound);
        } catch (FileAlreadyExistsException _) {
            refuseRunning(directory, name);
            Files.deleteIfExists(path);
            Files.createLink(path, bound);
        }
    }
}
