// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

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

    /// Never waits, even for a process that has stopped accepting connections.
    static boolean isListening(Path socket) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            var _ = channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException _) {
            return false;
        } catch (IOException _) { // the socket is missing, or its backlog is full
            return Files.exists(socket);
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
