// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

/// One blocking query and its response, and the framing of DNS over TCP.
final class DnsExchange {
    /// Larger UDP responses are not in use (RFC 6891 section 6.2.5).
    private static final int MAX_DATAGRAM = 4096;

    private DnsExchange() {}

    /// Uses the query's transport and closes the socket.
    ///
    /// @param id for the query on the wire; the returned response has the query's own
    static byte[] run(
            Sockets sockets, InetSocketAddress server, DnsQuery query, int id, Duration timeout)
            throws IOException {
        byte[] response =
                query.isTcp()
                        ? overTcp(sockets, server, query.forUpstream(id), timeout)
                        : overUdp(sockets, server, query.forUpstream(id), timeout);
        return DnsHeader.withId(response, query.id());
    }

    private static byte[] overUdp(
            Sockets sockets, InetSocketAddress server, byte[] query, Duration timeout)
            throws IOException {
        try (DatagramSocket socket = sockets.udp().socket()) {
            socket.connect(server);
            socket.send(new DatagramPacket(query, query.length));
            byte[] buffer = new byte[MAX_DATAGRAM];
            long deadline = System.nanoTime() + timeout.toNanos();
            for (long left = timeout.toMillis();
                    left > 0;
                    left = (deadline - System.nanoTime()) / 1_000_000) {
                socket.setSoTimeout((int) left);
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                socket.receive(packet);
                byte[] response = Arrays.copyOf(buffer, packet.getLength());
                if (DnsHeader.id(response) == DnsHeader.id(query)) {
                    return response;
                }
            }
            throw new SocketTimeoutException("no response with the query's ID");
        }
    }

    private static byte[] overTcp(
            Sockets sockets, InetSocketAddress server, byte[] query, Duration timeout)
            throws IOException {
        try (Socket socket = sockets.tcp().socket()) {
            socket.connect(server, (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            write(socket, query);
            byte[] response = read(socket, DnsHeader.MAX_MESSAGE);
            if (DnsHeader.id(response) != DnsHeader.id(query)) {
                throw new IOException("the response has the wrong ID");
            }
            return response;
        }
    }

    /// @throws EOFException when the other side has closed the connection
    static byte[] read(Socket socket, int maxLength) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readUnsignedShort();
        if (length > maxLength) {
            throw new IOException("a message of " + length + " bytes is too long");
        }
        byte[] message = new byte[length];
        in.readFully(message);
        return message;
    }

    static void write(Socket socket, byte[] message) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(2 + message.length);
        socket.getOutputStream().write(frame.putShort((short) message.length).put(message).array());
    }
}
