// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.firewall.RefusalRules;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.linux.icmp.EchoSocket;
import warren.net.IpAddress;

/// Sends the agent's test packets, and recognises them in a conntrack table. Otherwise
/// `warren access suggest` would admit every client that `warren why` was asked about. Thread-safe.
public final class TestTraffic {
    /// The source ports of TCP tests. IANA has not assigned them, and by default no system picks
    /// them for its clients.
    private static final int FIRST_PORT = 29400;

    private static final int PORTS = 256;

    /// A test has no data of its own, but the server may send a greeting.
    private static final int MAX_BYTES = 2048;

    /// The ports rotate, because the server may still have the previous connection.
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private TestTraffic() {}

    /// See [Host#connect].
    static void connect(IpAddress address, int port, Duration timeout) throws IOException {
        var family = address.isV4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
        try (SocketChannel channel = SocketChannel.open(family)) {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            try {
                channel.bind(
                        new InetSocketAddress(
                                FIRST_PORT + Math.floorMod(NEXT.getAndIncrement(), PORTS)));
            } catch (BindException _) {
                // A server listens on that port, so the kernel picks another port.
            }
            channel.socket()
                    .connect(
                            new InetSocketAddress(address.toInetAddress(), port),
                            (int) timeout.toMillis());
        }
    }

    /// See [Host#sendNewFlow].
    static @Nullable String sendNewFlow(IpAddress address) {
        var to = new InetSocketAddress(address.toInetAddress(), RefusalRules.TEST_PORT);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(new byte[0], 0, to));
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    public static boolean matches(TrackedFlow entry) {
        Flow flow = entry.request();
        boolean isSmall = entry.bytes() <= MAX_BYTES;
        return switch (FlowGroup.protocolOf(flow.protocol())) {
            case TCP ->
                    isSmall
                            && flow.sourcePort() >= FIRST_PORT
                            && flow.sourcePort() < FIRST_PORT + PORTS;
            case UDP -> isSmall && flow.destinationPort() == RefusalRules.TEST_PORT;
            default -> flow.sourcePort() == EchoSocket.IDENTIFIER;
        };
    }
}
