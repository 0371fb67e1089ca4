// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.nio.file.Path;
import warren.linux.namespace.NetworkNamespace;

/// Sockets inside containers, on both address families.
final class PortProbe {
    /// Enough for a packet that is not dropped, unless the machine stalls. A caller that expects
    /// success retries.
    private static final int TIMEOUT_MILLIS = 400;

    private PortProbe() {}

    /// Whether a closed or open port responds, which shows that the packet reached the container.
    ///
    /// @param port such as `80/tcp` or `53/udp`
    static boolean responds(Path netns, String address, String port) {
        try (NetworkNamespace from = NetworkNamespace.open(netns)) {
            var to =
                    new InetSocketAddress(
                            InetAddress.ofLiteral(address),
                            Integer.parseInt(port.split("/", 2)[0]));
            return from.run(() -> port.endsWith("/udp") ? udp(to) : tcp(to, TIMEOUT_MILLIS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// From the calling thread's namespace.
    static boolean tcp(InetSocketAddress to, int timeoutMillis) {
        try (Socket socket = new Socket()) {
            socket.connect(to, timeoutMillis);
            return true;
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).contains("refused");
        }
    }

    private static boolean udp(InetSocketAddress to) {
        try (DatagramSocket socket = new DatagramSocket()) {
            DatagramPacket fragmented = new DatagramPacket(new byte[3000], 3000);
            socket.connect(to);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(fragmented);
            socket.receive(fragmented);
            return true;
        } catch (IOException e) {
            return e instanceof PortUnreachableException;
        }
    }
}
