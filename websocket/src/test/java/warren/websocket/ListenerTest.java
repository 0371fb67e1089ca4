// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.net.port.Loopback;
import warren.websocket.DialException.Kind;

/// A real listener on loopback, with sockets in place of the tunnel, the relay and the agent.
@Timeout(60)
final class ListenerTest {
    private static final ProbePorts NO_PROBES = new ProbePorts(0, 0, 0);
    private static final InetAddress LOCALHOST = InetAddress.getLoopbackAddress();
    private static final String PEM = SelfSigned.generate(List.of("127.0.0.1"));

    @AutoClose private DatagramSocket tunnel;
    @AutoClose private DatagramSocket relay;
    @AutoClose private ServerSocket agent;
    @AutoClose private Listener listener;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private LoopbackPort port;
    private Thread dispatcher;
    private WebSocketUrl url;

    @AutoClose private DialFailures failures;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        failures = new DialFailures(directory);
        tunnel = new DatagramSocket(0, LOCALHOST);
        relay = new DatagramSocket(0, LOCALHOST);
        agent = new ServerSocket(0, 5, LOCALHOST);
        port = LoopbackPort.open(0);
        dispatcher = Thread.ofPlatform().start(new FutureTask<>(() -> dispatch(port)));
        try (ServerSocket free = new ServerSocket(0, 1, LOCALHOST)) {
            url =
                    WebSocketUrl.of("127.0.0.1", free.getLocalPort())
                            .withFingerprint(ServerCertificate.parse(PEM).fingerprint());
        }
        listener = Listener.bind(settings(false), new Clients(port, 2));
        listener.start();
    }

    private static boolean dispatch(LoopbackPort port) throws IOException {
        port.run();
        return true;
    }

    private ProcessSettings settings(boolean plain) {
        return settings(plain, NO_PROBES);
    }

    private ProcessSettings settings(boolean plain, ProbePorts probes) {
        var server =
                new ProcessSettings.Server(
                        Endpoint.of(IpAddress.of(LOCALHOST), url.port()),
                        agent.getLocalPort(),
                        plain,
                        PEM);
        return new ProcessSettings(
                tunnel.getLocalPort(),
                relay.getLocalPort(),
                probes,
                server,
                Map.of(),
                ProxySettings.NONE,
                new UUID(0, 0));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        port.stop();
        dispatcher.join();
        port.close();
    }

    private WebSocketConnection dial(WebSocketUrl to, List<Path> authorities) throws IOException {
        Dialer.Dialed dialed = new Dialer(ProxySettings.NONE, authorities).dial(to);
        dialed.watchdog().expireAfter(Duration.ofMinutes(1));
        clients.add(dialed.watchdog());
        return dialed.connection();
    }

    private WebSocketConnection client(long token) throws IOException {
        WebSocketConnection connection = dial(url, List.of());
        connection.send(new Hello.Tunnel(new UUID(token, 7)).encode());
        return connection;
    }

    private static void send(WebSocketConnection client, int channel, String text)
            throws IOException {
        ByteBuffer message = ByteBuffer.allocate(100).putInt(0);
        Datagrams.write(message, channel, text.getBytes(ISO_8859_1), text.length());
        client.send(message.flip());
    }

    private static DatagramPacket receive(DatagramSocket socket, String expected)
            throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
        socket.setSoTimeout(30_000);
        socket.receive(packet);
        assertEquals(expected, new String(packet.getData(), 0, packet.getLength(), ISO_8859_1));
        return packet;
    }

    /// The first message that is more than an acknowledgement.
    private static String datagrams(WebSocketConnection client) throws IOException {
        ByteBuffer message = client.receive();
        return message.remaining() == 4
                ? datagrams(client)
                : ISO_8859_1.decode(message.position(message.position() + 4)).toString();
    }

    private static void assertClosed(WebSocketConnection client) {
        try {
            for (ByteBuffer message; (message = client.receive()) != null; ) {
                assertEquals(4, message.remaining());
            }
        } catch (IOException e) {
            assertFalse(
                    e.getMessage().contains("Socket closed"), "only the test's timeout closed it");
        }
    }

    @Test
    void carriesDatagramsOnlyToAndFromTheTunnelAndTheRelay() throws IOException {
        WebSocketConnection client = client(1);
        send(client, Datagrams.TUNNEL, "one");
        send(client, Datagrams.RELAY, "two");
        DatagramPacket first = receive(tunnel, "one");
        DatagramPacket second = receive(relay, "two");
        assertEquals(first.getSocketAddress(), second.getSocketAddress());

        try (DatagramSocket other = new DatagramSocket(0, LOCALHOST)) {
            other.send(first);
        }
        relay.send(second);
        assertEquals("\200\3two", datagrams(client));
    }

    @Test
    void acknowledgesEachMessageWithoutWaitingForAHeartbeat() throws Exception {
        WebSocketConnection client = client(1);
        assertEquals(0, client.receive().getInt());

        // Ten heartbeats would exceed the test's timeout.
        for (int total = 3; total <= 30; total += 3) {
            Thread.sleep(total % 2 * 20); // every second datagram finds the sending thread idle
            send(client, Datagrams.TUNNEL, "a");
            assertEquals(total, client.receive().getInt());
        }
    }

    /// Each burst spans several WebSocket messages, but fits a UDP socket's default buffer.
    @Test
    void aClientCarriesBurstsBothWaysUntilItIsInterrupted() throws Exception {
        Random random = new Random(Long.getLong("warren.seed", 1));
        try (LoopbackPort local = LoopbackPort.open(0);
                DatagramSocket own = new DatagramSocket(0, LOCALHOST)) {
            var settings =
                    new ProcessSettings(
                            own.getLocalPort(),
                            0,
                            NO_PROBES,
                            null,
                            Map.of(5L, List.of(url)),
                            ProxySettings.NONE,
                            new UUID(0, 0));
            Thread reading = Thread.ofPlatform().start(new FutureTask<>(() -> dispatch(local)));
            Thread client =
                    Thread.startVirtualThread(new EntryClient(5, () -> settings, local, failures));
            try {
                var entry =
                        new InetSocketAddress(
                                Loopback.Role.TUNNEL.endpoint(5).address().toInetAddress(),
                                local.number());
                SocketAddress back = firstContact(own, entry);
                for (int round = 0; round < 50; round++) {
                    burst(random, tunnel, back, own);
                    burst(random, own, entry, tunnel);
                }
            } finally {
                client.interrupt();
                client.join();
                awaitEndOfAllStreams();
                local.stop();
                reading.join();
            }
        }
    }

    private static void awaitEndOfAllStreams() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("websocket-")) {
                thread.join();
            }
        }
    }

    /// Repeats a datagram until the client has connected, and returns its address at the listener.
    private SocketAddress firstContact(DatagramSocket from, SocketAddress to) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        tunnel.setSoTimeout(50);
        while (packet.getAddress() == null) {
            from.send(new DatagramPacket(new byte[1], 1, to));
            try {
                tunnel.receive(packet);
            } catch (SocketTimeoutException _) {
                assertFalse(Thread.interrupted(), "the client did not connect");
            }
        }
        return packet.getSocketAddress();
    }

    /// Short packets, because the queue keeps them for a second if the test pauses.
    private static void burst(
            Random random, DatagramSocket from, SocketAddress to, DatagramSocket receiver)
            throws IOException {
        List<byte[]> sent = new ArrayList<>();
        for (int i = 0; i < SendQueue.URGENT_CAPACITY; i++) {
            byte[] bytes =
                    new byte
                            [random.nextInt(4) > 0
                                    ? SendQueue.MAX_GOSSIP
                                    : random.nextInt(2, SendQueue.MAX_GOSSIP)];
            random.nextBytes(bytes);
            bytes[0] = Datagrams.TRANSPORT;
            sent.add(bytes);
        }
        for (byte[] bytes : sent) {
            from.send(new DatagramPacket(bytes, bytes.length, to));
        }
        receiver.setSoTimeout(30_000);
        for (byte[] bytes : sent) {
            DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
            do {
                receiver.receive(packet);
            } while (packet.getLength() == 1); // left from the first contact
            assertArrayEquals(bytes, Arrays.copyOf(packet.getData(), packet.getLength()));
        }
    }

    @Test
    void onlyTheSameTokenTakesOverAnAddress() throws IOException {
        WebSocketConnection first = client(1);
        send(first, Datagrams.TUNNEL, "a");
        InetAddress address = receive(tunnel, "a").getAddress();
        send(client(2), Datagrams.TUNNEL, "b");
        assertNotEquals(address, receive(tunnel, "b").getAddress());
        send(client(1), Datagrams.TUNNEL, "c");
        assertEquals(address, receive(tunnel, "c").getAddress());
        assertClosed(first);
    }

    @Test
    void refusesClientsAboveTheLimit() throws IOException {
        for (int token = 1; token <= 2; token++) {
            send(client(token), Datagrams.TUNNEL, "admitted");
            receive(tunnel, "admitted");
        }

        assertNull(client(3).receive());
    }

    @Test
    void aClientThatDoesNotReadStallsNoOther() throws IOException {
        send(client(1), Datagrams.TUNNEL, "slow");
        DatagramPacket flood = receive(tunnel, "slow");
        WebSocketConnection other = client(2);
        send(other, Datagrams.TUNNEL, "fast");
        DatagramPacket reply = receive(tunnel, "fast");
        flood.setData(new byte[1400]);
        for (int round = 0; round < 200; round++) { // more than TCP's buffers hold
            for (int i = 0; i < 50; i++) {
                tunnel.send(flood);
            }
            tunnel.send(reply);
            assertEquals("\0\4fast", datagrams(other));
        }
    }

    @Test
    void closesOnMalformedOrOversizedMessages() throws IOException {
        WebSocketConnection malformed = client(1);
        malformed.send(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 0, 9, 1}));
        assertClosed(malformed);

        WebSocketConnection oversized = client(2);
        ByteBuffer message = ByteBuffer.allocate(20_000).putInt(0);
        while (message.position() <= WebSocketConnection.MAX_MESSAGE) {
            Datagrams.write(message, Datagrams.TUNNEL, new byte[1000], 1000);
        }
        oversized.send(message.flip());
        assertClosed(oversized);
    }

    @Test
    void forwardsAJoinExchangeAndReportsAStoppedAgent() throws IOException {
        try (JoinStream stream = JoinStream.open(url, ProxySettings.NONE);
                Socket accepted = agent.accept()) {
            stream.write(new byte[20_000]);
            assertEquals(20_000, accepted.getInputStream().readNBytes(20_000).length);
            assertNotEquals(LOCALHOST, accepted.getInetAddress());
            accepted.getOutputStream().write(7);
            assertArrayEquals(new byte[] {7}, stream.read());
        }
        agent.close();
        assertThrows(
                JoinStream.AgentStoppedException.class,
                () -> JoinStream.open(url, ProxySettings.NONE));
    }

    @Test
    void aCertificateNeedsTheFingerprintOrTheSystemsTrustForTheHost(@TempDir Path directory)
            throws IOException {
        WebSocketUrl other = url.withFingerprint("00".repeat(32));
        String certificate = PEM.substring(0, PEM.indexOf("-----BEGIN PRIVATE"));
        String unrelated =
                SelfSigned.generate(List.of("127.0.0.1"))
                        .replaceFirst("(?s)-----BEGIN PRIVATE.*", "");
        List<Path> trusting =
                List.of(
                        Files.writeString(
                                directory.resolve("yes"),
                                "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                                        + certificate));
        List<Path> distrusting = List.of(Files.writeString(directory.resolve("no"), unrelated));

        assertNotNull(dial(other, trusting));
        String untrusted =
                assertThrows(IOException.class, () -> dial(other, distrusting)).getMessage();
        assertTrue(
                untrusted.startsWith(
                        "untrusted certificate issued by CN=Warren: the URL has another"),
                untrusted);
        assertTrue(untrusted.endsWith("#" + url.fingerprint()), untrusted);
        String misnamed =
                assertThrows(IOException.class, () -> dial(other.withHost("localhost"), trusting))
                        .getMessage();
        assertTrue(misnamed.contains("this system rejects it"), misnamed);
    }

    @Test
    void plainHttpIsOnlyForAReverseProxy() throws IOException {
        try (Socket plain = new Socket(LOCALHOST, url.port())) {
            assertThrows(
                    IOException.class,
                    () ->
                            WebSocketConnection.connect(
                                    plain.getInputStream(), plain.getOutputStream(), url));
        }
        listener.update(settings(true));
        try (Socket plain = new Socket(LOCALHOST, url.port())) {
            assertNotNull(
                    WebSocketConnection.connect(
                            plain.getInputStream(), plain.getOutputStream(), url));
        }
    }

    /// A connection without TLS that has sent this text.
    private Socket raw(String text) throws IOException {
        Socket socket = new Socket(LOCALHOST, url.port());
        clients.add(socket);
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return socket;
    }

    private Socket joinFrom(String source) throws IOException {
        Socket socket =
                raw(
                        LimitsTest.REQUEST.replace(
                                "Host:", "X-Forwarded-For: " + source + "\r\nHost:"));
        assertEquals(101, HttpHead.status(HttpHead.read(socket.getInputStream())));
        socket.getOutputStream().write(new byte[] {(byte) 0x82, 1, 2});
        return socket;
    }

    private static boolean answers(Socket socket) {
        try (socket) {
            return socket.getInputStream().read() >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSourceThatKeepsConnectingIsRefused(boolean tls) throws IOException {
        listener.update(settings(true));
        agent.close();
        int answered = 0;
        // An empty handshake record gets an alert.
        while (answered < 1000
                && answers(tls ? raw("\26\3\3\0\4\1\0\0\0") : joinFrom("192.0.2.1"))) {
            answered++;
        }
        assertTrue(answered >= Sources.BURST && answered < 1000, "answered " + answered);
    }

    @Test
    void theAgentSeesEachSourceAtItsOwnAddress() throws IOException {
        listener.update(settings(true));
        List<InetAddress> seen = new ArrayList<>();
        for (String source : List.of("192.0.2.1", "192.0.2.2", "192.0.2.1")) {
            try (Socket _ = joinFrom(source);
                    Socket accepted = agent.accept()) {
                seen.add(accepted.getInetAddress());
            }
        }
        assertNotEquals(seen.get(0), seen.get(1));
        assertEquals(seen.get(0), seen.get(2));
    }

    @Test
    @Timeout(25) // shorter than the timeout for authentication
    void newConnectionsDisplaceAnUnauthenticatedOne() throws IOException {
        WebSocketConnection unauthenticated = client(1);
        send(unauthenticated, Datagrams.TUNNEL, "a");
        receive(tunnel, "a");
        for (int i = 0; i < 300; i++) {
            raw("");
        }
        assertClosed(unauthenticated);
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, Datagrams.TRANSPORT})
    void anUnauthenticatedClientSendsFewDatagrams(byte type) throws IOException {
        WebSocketConnection client = client(1);
        ByteBuffer message = ByteBuffer.allocate(8000).putInt(0);
        IntStream.range(0, 2000)
                .forEach(_ -> Datagrams.write(message, Datagrams.TUNNEL, new byte[] {type}, 1));
        tunnel.setReceiveBufferSize(1 << 20);
        client.send(
                message.put((byte) 0).flip()); // malformed at its end, so it closes after delivery
        assertClosed(client);

        tunnel.send(new DatagramPacket(new byte[2], 2, tunnel.getLocalSocketAddress()));
        DatagramPacket packet = new DatagramPacket(new byte[2], 2);
        tunnel.setSoTimeout(30_000);
        int count = 0;
        for (tunnel.receive(packet); packet.getLength() == 1; tunnel.receive(packet)) {
            count++;
        }
        assertTrue(count > 0 && count < 200, "received " + count);
    }

    /// Asserts only a lower bound on the elapsed time, so that a slow machine cannot fail the
    /// check.
    @Test
    void anUnauthenticatedClientIsReadSlowly() throws IOException {
        long start = System.nanoTime();
        try (JoinStream stream = JoinStream.open(url, ProxySettings.NONE);
                Socket accepted = agent.accept()) {
            int length = ThrottledSocket.BURST_BYTES + ThrottledSocket.STEP_BYTES + 16_000;
            stream.write(new byte[length]);
            assertEquals(length, accepted.getInputStream().readNBytes(length).length);
        }
        assertTrue(System.nanoTime() - start > 15_000 * ThrottledSocket.NANOS_PER_BYTE);
    }

    @Test
    @Tag("long")
    void onlyAnAuthenticatedClientOutlastsTheTimeout() throws IOException {
        WebSocketConnection member = client(1);
        send(member, Datagrams.TUNNEL, "a");
        DatagramPacket reply = receive(tunnel, "a");
        tunnel.send(reply);
        assertEquals("\0\1a", datagrams(member));
        member.send(ByteBuffer.allocate(4).putInt(3).flip());

        assertClosed(client(2));
        tunnel.send(reply);
        assertEquals("\0\1a", datagrams(member));
    }

    @ParameterizedTest
    @ValueSource(ints = {Datagrams.TUNNEL, Datagrams.RELAY})
    void exchangesProbesWithTheCurrentAgentWithoutNftables(int channel) throws IOException {
        WebSocketConnection client = client(1);
        boolean relayed = channel == Datagrams.RELAY;
        for (int agents = 0; agents < 2; agents++) {
            try (DatagramSocket probes = new DatagramSocket(0, LOCALHOST);
                    DatagramSocket relayProbes = new DatagramSocket(0, LOCALHOST);
                    DatagramSocket other = new DatagramSocket(0, LOCALHOST)) {
                int magic = ISO_8859_1.encode("ping").getInt();
                port.update(
                        settings(
                                false,
                                new ProbePorts(
                                        probes.getLocalPort(), relayProbes.getLocalPort(), magic)));
                DatagramSocket own = relayed ? relayProbes : probes;
                send(client, channel, "ping1");
                DatagramPacket probe = receive(own, "ping1");
                send(client, channel, "pin");
                DatagramPacket data = receive(relayed ? relay : tunnel, "pin");

                own.send(data); // ignored: not a probe
                other.send(probe); // ignored: not from the agent
                probe.setData("ping2".getBytes(ISO_8859_1));
                own.send(probe);
                assertEquals((relayed ? "\200" : "\0") + "\5ping2", datagrams(client));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /, Host: a, 200",
        "HEAD /health, Host: a, 200",
        "GET /, Upgrade: h2c, 200",
        "POST /, Host: a, 404",
        "GET /, sec-websocket-key: a, 426"
    })
    void answersRequestsWithoutAnUpgrade(String request, String header, int status)
            throws IOException {
        listener.update(settings(true));
        Socket socket = raw(request + " HTTP/1.1\r\n" + header + "\r\n\r\n");
        assertEquals(status, HttpHead.status(socket.getInputStream().readAllBytes()));
    }

    @Test
    void classifiesFailedConnections() throws IOException {
        WebSocketUrl untrusted = url.withFingerprint(null);
        assertEquals(
                Kind.CERTIFICATE,
                assertThrows(DialException.class, () -> dial(untrusted, List.of())).kind());
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOCALHOST, 0));
            WebSocketUrl closed = WebSocketUrl.of("127.0.0.1", bound.getLocalPort());
            assertEquals(
                    Kind.REFUSED,
                    assertThrows(DialException.class, () -> dial(closed, List.of())).kind());
            Dialer proxied = new Dialer(new ProxySettings(closed.hostAndPort(), ""));
            assertEquals(
                    Kind.PROXY_UNREACHABLE,
                    assertThrows(DialException.class, () -> proxied.dial(url)).kind());
        }
    }
}
