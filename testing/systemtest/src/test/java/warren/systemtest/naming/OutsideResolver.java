// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import warren.lab.Machine;
import warren.linux.namespace.NetworkNamespace;

/// The only resolver of a lab's hosts. Over TCP it answers every name with 192.0.2.7 and no IPv6
/// address. Over UDP it sets the truncation flag, so that both transports are needed.
final class OutsideResolver implements AutoCloseable {
    static final String ANSWER = "192.0.2.7";

    private static final int HEADER_LENGTH = 12;
    private static final int A = 1;

    private final DatagramSocket datagrams;
    private final ServerSocket connections;

    OutsideResolver(Machine on) throws IOException {
        try (NetworkNamespace network = NetworkNamespace.open(on.network())) {
            datagrams = network.run(() -> new DatagramSocket(53));
            connections = network.run(() -> new ServerSocket(53));
        }
        Thread.ofVirtual().start(this::receive);
        Thread.ofVirtual().start(this::accept);
    }

    private void receive() {
        byte[] buffer = new byte[1500];
        while (!datagrams.isClosed()) {
            try {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                datagrams.receive(packet);
                byte[] answer = Arrays.copyOf(buffer, packet.getLength());
                answer[2] |= (byte) 0x82; // QR and TC
                answer[3] |= (byte) 0x80; // RA, or glibc skips this server
                datagrams.send(
                        new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
            } catch (IOException _) {
                return; // closed
            }
        }
    }

    private void accept() {
        while (!connections.isClosed()) {
            try (Socket socket = connections.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] answer = answer(in.readNBytes(in.readUnsignedShort()));
                ByteBuffer message = ByteBuffer.allocate(2 + answer.length);
                socket.getOutputStream()
                        .write(message.putShort((short) answer.length).put(answer).array());
            } catch (IOException _) {
                // Closed, or the client has disconnected.
            }
        }
    }

    private static byte[] answer(byte[] query) {
        int end = HEADER_LENGTH;
        while (query[end] != 0) {
            end += 1 + query[end];
        }
        end += 5;
        boolean known = query[end - 3] == A;
        ByteBuffer out = ByteBuffer.allocate(end + (known ? 16 : 0)).put(query, 0, end);
        out.putShort(2, (short) 0x8180).putShort(6, (short) (known ? 1 : 0)).putInt(8, 0);
        if (known) {
            out.putInt(0xc00c_0001).putShort((short) 1).putInt(60).putShort((short) 4);
            out.put(new byte[] {(byte) 192, 0, 2, 7});
        }
        return out.array();
    }

    @Override
    public void close() throws IOException {
        datagrams.close();
        connections.close();
    }
}
