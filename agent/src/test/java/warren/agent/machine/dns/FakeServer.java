// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import warren.net.IpAddress;

/// A UDP name server that responds on a thread per query.
final class FakeServer implements AutoCloseable {
    interface Behaviour {
        byte[] respond(DnsQuery query) throws InterruptedException;
    }

    private final DatagramSocket socket;

    FakeServer(DatagramSocket socket, Behaviour behaviour) {
        this.socket = socket;
        thread = Thread.ofPlatform().daemon().start(() -> serve(behaviour));
    }

    private final Thread thread;

    static byte[] address(DnsQuery query, String address) {
        return query.respondWithAddresses(List.of(IpAddress.parse(address)));
    }

    InetSocketAddress local() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    private void serve(Behaviour behaviour) {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                Thread.startVirtualThread(() -> respond(packet, behaviour));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void respond(DatagramPacket packet, Behaviour behaviour) {
        try {
            packet.setData(
                    behaviour.respond(
                            DnsQuery.parse(
                                    Arrays.copyOf(packet.getData(), packet.getLength()), false)));
            socket.send(packet);
        } catch (IOException | InterruptedException _) {
            // Closed.
        }
    }

    @Override
    public void close() {
        socket.close();
        assertDoesNotThrow(() -> thread.join());
    }
}
