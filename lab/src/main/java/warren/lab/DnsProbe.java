// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Queries Docker's resolver address from the calling thread's network namespace, without the cost
/// of starting a program.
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
        ByteBuffer message = ByteBuffer.allocate(512);
        message.putInt(0x0001_0100).putInt(0x0001_0000).putInt(0); // ID 1, RD, one question
        for (String label : (name + ".").split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.putInt(0x0001_0001); // type A, class IN
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout((int) timeout.toMillis());
            long start = System.nanoTime();
            socket.send(new DatagramPacket(message.array(), message.position(), RESOLVER));
            socket.receive(new DatagramPacket(message.array(), message.capacity()));
            return new Reply(outcome(message), System.nanoTime() - start);
        } catch (SocketTimeoutException _) {
            return new Reply(Outcome.TIMEOUT, timeout.toNanos());
        }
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
