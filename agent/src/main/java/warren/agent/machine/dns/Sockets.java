// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;

/// Creates client sockets in one network namespace.
interface Sockets {
    Sockets HOST =
            new Sockets() {
                @Override
                public DatagramChannel udp() throws IOException {
                    return DatagramChannel.open();
                }

                @Override
                public SocketChannel tcp() throws IOException {
                    return SocketChannel.open();
                }
            };

    DatagramChannel udp() throws IOException;

    SocketChannel tcp() throws IOException;

    /// Creates IPv4 sockets in a container's namespace without keeping the namespace open.
    ///
    /// @param id detects that the path now refers to another namespace
    /// @param source the address to bind; null for the kernel's choice
    record InContainer(Path path, NamespaceId id, @Nullable IpAddress source) implements Sockets {
        @Override
        public DatagramChannel udp() throws IOException {
            return create(() -> DatagramChannel.open(StandardProtocolFamily.INET));
        }

        @Override
        public SocketChannel tcp() throws IOException {
            return create(() -> SocketChannel.open(StandardProtocolFamily.INET));
        }

        NetworkNamespace openNamespace() throws IOException {
            NetworkNamespace namespace = NetworkNamespace.open(path);
            if (!namespace.id().equals(id)) {
                namespace.close();
                throw new IOException(path + " is a different namespace now");
            }
            return namespace;
        }

        private <T extends NetworkChannel> T create(NetworkNamespace.Work<T, IOException> open)
                throws IOException {
            T channel;
            try (NetworkNamespace namespace = openNamespace()) {
                channel = namespace.run(open);
            }
            try {
                if (source != null) {
                    channel.bind(new InetSocketAddress(source.toInetAddress(), 0));
                }
                return channel;
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }
    }
}
