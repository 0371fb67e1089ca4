// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.files;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells the UAPI sockets of running tunnels from those that an exited process has left.
public final class UnixSockets {
    private UnixSockets() {}

    /// Whether a process accepts a connection. Never waits.
    ///
    /// @throws IOException if the socket's backlog is full, or this user may not connect
    public static boolean accepts(Path socket) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            return probe.connect(UnixDomainSocketAddress.of(socket));
        } catch (ConnectException _) {
            return false;
        } catch (IOException e) {
            if (Files.exists(socket)) {
                throw new IOException("cannot tell whether " + socket + " is in use", e);
            }
            return false;
        }
    }

    /// Also true for a process that has stopped accepting connections.
    public static boolean isListening(Path socket) {
        try {
            return accepts(socket);
        } catch (IOException _) {
            return true;
        }
    }

    /// Deletes the sockets on which no process listens, as `wg` does. A tunnel without root cannot
    /// delete its own socket when it exits.
    public static void deleteStale(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(directory, "*.sock")) {
            for (Path socket : sockets) {
                if (!isListening(socket)) {
                    Files.deleteIfExists(socket);
                }
            }
        }
    }
}
