// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;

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
}
