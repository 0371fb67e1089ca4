// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// Sends DNS queries from the calling thread's network namespace, without the cost of starting a
/// program. The default server is Docker's resolver address.
public final class DnsProbe {
    private static final InetSocketAddress RESOLVER = new InetSocketAddress("127.0.0.11", 53);

    /// The outcome of one query.
    public enum Outcome {
        ANSWER,
        NODATA,
        NXDOMAIN,
        SERVER_ERROR,
        TIMEOUT
    }

    /// @param nanos the round-trip time, without creating the socket
    public record Reply(Outcome outcome, long nanos) {}

    private DnsProbe() {}

    /// Sends one A query over UDP from a new socket, as a C library does.
    public static Outcome query(String name, Duration timeout) throws IOException {
        return timedQuery(name, timeout).outcome();
    }

    public static Reply timedQuery(String name, Duration timeout) throws IOException {
        byte[] buffer = new byte[512];
        ByteBuffer message = question(name, buffer);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout((int) timeout.toMillis());
            long start = System.nanoTime();
            socket.send(new DatagramPacket(buffer, message.position(), RESOLVER));
            socket.receive(new DatagramPacket(buffer, message.capacity()));
            return new Reply(outcome(message), System.nanoTime() - start);
        } catch (SocketTimeoutException _) {
            return new Reply(Outcome.TIMEOUT, timeout.toNanos());
        }
    }

    /// Asks any server for a name that has one IPv4 address.
    ///
    /// @return empty if the response has no answer
    /// @throws SocketTimeoutException if there is no response
    public static Optional<String> address(InetSocketAddress server, String name, Duration timeout)
            throws IOException {
        byte[] buffer = new byte[512];
        ByteBuffer message = question(name, buffer);
        DatagramPacket response = new DatagramPacket(buffer, message.capacity());
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(server);
            socket.send(new DatagramPacket(buffer, message.position()));
            socket.receive(response);
        }
        if (outcome(message) != Outcome.ANSWER) {
            return Optional.empty();
        }
        byte[] address = new byte[4]; // Warren sends nothing after the answer
        message.get(response.getLength() - address.length, address);
        return Optional.of(InetAddress.getByAddress(address).getHostAddress());
    }

    private static ByteBuffer question(String name, byte[] buffer) {
        ByteBuffer message = ByteBuffer.wrap(buffer);
        message.putInt(0x0001_0100).putInt(0x0001_0000).putInt(0); // ID 1, RD, one question
        for (String label : (name + ".").split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.putInt(0x0001_0001); // type A, class IN
        return message;
    }

    private static Outcome outcome(ByteBuffer message) {
        int rcode = message.get(3) & 0xf;
        return switch (rcode) {
            case 0 -> message.getShort(6) > 0 ? Outcome.ANSWER : Outcome.NODATA;
            case 3 -> Outcome.NXDOMAIN;
            default -> Outcome.SERVER_ERROR;
        };
    }
}
