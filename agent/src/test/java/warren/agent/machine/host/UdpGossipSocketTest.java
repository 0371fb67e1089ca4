// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.DatagramSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

class UdpGossipSocketTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.82.2");

    @Test
    void keepsReceivingAfterTheReceiverThrows() throws Exception {
        int port;
        try (var free = new DatagramSocket(0, LOOPBACK.toInetAddress())) {
            port = free.getLocalPort();
        }
        var firstByte = new CompletableFuture<Byte>();
        try (var socket =
                UdpGossipSocket.open(LOOPBACK, port, (_, bytes) -> firstByte.complete(bytes[0]))) {
            socket.send(LOOPBACK, new byte[0]); // has no first byte, so the receiver throws
            socket.send(LOOPBACK, new byte[] {7});

            assertEquals((byte) 7, firstByte.get(20, TimeUnit.SECONDS));
        }
    }
}
