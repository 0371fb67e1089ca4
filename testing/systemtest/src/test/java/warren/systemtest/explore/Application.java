// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import warren.lab.DnsProbe;
import warren.lab.LabException;
import warren.linux.namespace.NetworkNamespace;

/// The client and server in one container or device. Its sockets belong to this JVM, so traffic
/// starts no process.
final class Application implements AutoCloseable {
    private static final int PORT = Port.OPEN.number;

    /// Every payload is filled with this byte, by which [Wiretap] recognises plaintext.
    static final char FILLER = 'W';

    private static final byte[] PAYLOAD =
            String.valueOf(FILLER).repeat(100_000).getBytes(StandardCharsets.US_ASCII);
    private static final int DATAGRAM_SIZE = 300;
    private static final int TIMEOUT_MILLIS = 4000;
    private static final int LOOKUPS = 3;
    private static final int BACKLOG = 1000;

    /// Allows for one repeated SYN.
    private static final int PROBE_MILLIS = 1500;

    /// After a repeated SYN, slow start begins with one segment.
    private static final int TRANSFER_ROUND_TRIPS = 10;

    private final String name;
    private volatile SortedMap<String, String> addresses;
    private final Supplier<Duration> roundTrip;
    private final InetSocketAddress resolver;
    private final NetworkNamespace namespace;
    private final List<ServerSocket> listeners;
    private final DatagramSocket inbox;
    private final DatagramSocket outbox;
    private final Set<String> senders = ConcurrentHashMap.newKeySet();

    /// @param addresses by network
    /// @param roundTrip the longest delay for which timeouts must allow at present
    Application(
            String name,
            Path netns,
            Map<String, String> addresses,
            String resolver,
            Supplier<Duration> roundTrip) {
        this.name = name;
        this.addresses = new TreeMap<>(addresses);
        this.roundTrip = roundTrip;
        this.resolver = new InetSocketAddress(resolver, 53);
        try {
            namespace = NetworkNamespace.open(netns);
            listeners = namespace.run(Application::listen);
            inbox = namespace.run(() -> new DatagramSocket(PORT));
            outbox = namespace.run(() -> new DatagramSocket(PORT + 1));
        } catch (IOException e) {
            throw new LabException("opening the sockets of " + name + ": " + e.getMessage(), e);
        }
        listeners.forEach(it -> Thread.startVirtualThread(() -> acceptConnections(it)));
        Thread.startVirtualThread(this::receiveDatagrams);
    }

    private static List<ServerSocket> listen() throws IOException {
        return List.of(
                new ServerSocket(PORT, BACKLOG),
                new ServerSocket(Port.EXCLUDED.number, BACKLOG),
                new ServerSocket(
                        Port.LOCALHOST.number, BACKLOG, InetAddress.ofLiteral("127.0.0.1")));
    }

    String address() {
        return addresses.firstEntry().getValue();
    }

    /// The target's address on the first network that both are on, or else its first address.
    String addressOf(Application target) {
        return addresses.keySet().stream()
                .map(target.addresses::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(target.address());
    }

    void moveTo(Map<String, String> newAddresses) {
        addresses = new TreeMap<>(newAddresses);
    }

    private int timeout(int millis, int roundTrips) {
        return millis + roundTrips * (int) roundTrip.get().toMillis();
    }

    /// Whether the target's name resolves to its address. Repeats a lost query, as libc does.
    boolean resolves(Application target) {
        for (int i = 0; i < LOOKUPS; i++) {
            try {
                return namespace
                        .run(
                                () ->
                                        DnsProbe.address(
                                                resolver,
                                                target.name + ".warren.internal",
                                                Duration.ofMillis(timeout(1500, 1))))
                        .equals(Optional.of(addressOf(target)));
            } catch (IOException _) {
                // no response
            }
        }
        return false;
    }

    /// Whether the target confirms that 100 kB arrived intact.
    boolean transfersTo(Application target) {
        try (Socket socket = connect(target, Port.OPEN, TIMEOUT_MILLIS)) {
            return transfers(socket, target);
        } catch (IOException _) {
            return false;
        }
    }

    /// Tries an upload and a download at any port, because a filter can stop large packets in one
    /// direction only. Waits only briefly for the handshake.
    Observation probe(Application target, Port port) {
        try (Socket socket = connect(target, port, PROBE_MILLIS)) {
            return transfers(socket, target) && downloads(socket)
                    ? Observation.TRANSFERRED
                    : Observation.STALLED;
        } catch (ConnectException _) {
            return Observation.REFUSED;
        } catch (IOException _) {
            return Observation.UNREACHABLE;
        }
    }

    private static boolean transfers(Socket socket, Application target) {
        try {
            socket.getOutputStream().write(PAYLOAD);
            return Arrays.equals(
                    target.receipt(), socket.getInputStream().readNBytes(target.receipt().length));
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean downloads(Socket socket) {
        try {
            socket.getOutputStream().write(FILLER);
            return Arrays.equals(PAYLOAD, socket.getInputStream().readNBytes(PAYLOAD.length));
        } catch (IOException _) {
            return false;
        }
    }

    /// A removed device keeps its address, which the target may have been given since. The device
    /// would then connect to its own listener.
    boolean connectsTo(Application target) {
        if (addresses.containsValue(addressOf(target))) {
            return false;
        }
        try (Socket _ = connect(target, Port.OPEN, TIMEOUT_MILLIS)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Socket connect(Application target, Port port, int millis) throws IOException {
        Socket socket = new Socket();
        try {
            return namespace.run(
                    () -> {
                        // The JDK creates the descriptor on first use, which must be in the
                        // namespace.
                        socket.setSendBufferSize(2 * PAYLOAD.length); // a write has no timeout
                        socket.setSoLinger(true, 0); // nothing is retransmitted after a failure
                        socket.setSoTimeout(timeout(TIMEOUT_MILLIS, TRANSFER_ROUND_TRIPS));
                        socket.connect(
                                new InetSocketAddress(addressOf(target), port.number),
                                timeout(millis, 2));
                        return socket;
                    });
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Sends one datagram, which shows a leak even if no reply can come back.
    void sendDatagram(Application target) {
        byte[] data = Arrays.copyOf(PAYLOAD, DATAGRAM_SIZE);
        byte[] header = (name + " " + target.name + " ").getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(header, 0, data, 0, header.length);
        try {
            outbox.send(
                    new DatagramPacket(
                            data, data.length, new InetSocketAddress(addressOf(target), PORT)));
        } catch (IOException _) {
            // Without a route, nothing leaks.
        }
    }

    /// The names of those whose datagrams have arrived since the last call.
    List<String> takeSenders() {
        List<String> names = List.copyOf(senders);
        names.forEach(senders::remove);
        return names;
    }

    private byte[] receipt() {
        return (name + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private void acceptConnections(ServerSocket listener) {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException _) {
            // closed
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setSoLinger(true, 0);
            client.setSendBufferSize(2 * PAYLOAD.length); // a write has no timeout
            client.setSoTimeout(timeout(TIMEOUT_MILLIS, TRANSFER_ROUND_TRIPS));
            if (Arrays.equals(PAYLOAD, client.getInputStream().readNBytes(PAYLOAD.length))) {
                client.getOutputStream().write(receipt());
                // Each further byte requests a download, until the client resets the connection.
                while (client.getInputStream().read() >= 0) {
                    client.getOutputStream().write(PAYLOAD);
                }
            }
        } catch (IOException _) {
            // The client judges the transfer.
        }
    }

    private void receiveDatagrams() {
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_SIZE], DATAGRAM_SIZE);
        try {
            while (true) {
                inbox.receive(packet);
                String[] words =
                        new String(
                                        packet.getData(),
                                        0,
                                        packet.getLength(),
                                        StandardCharsets.US_ASCII)
                                .split(" ", 3);
                if (words.length == 3 && words[1].equals(name)) { // not for the address's last user
                    senders.add(words[0]);
                }
            }
        } catch (IOException _) {
            // closed
        }
    }

    @Override
    public void close() {
        try (namespace;
                inbox;
                outbox) {
            for (ServerSocket listener : listeners) {
                listener.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
