// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.PublicKey;

/// A compromised tunnel must neither block the agent nor fill its heap.
@Timeout(60)
final class HostileTunnelTest {
    @TempDir Path directory;
    @AutoClose private ServerSocketChannel server;
    private UapiClient client;

    @BeforeEach
    void listen() throws IOException {
        Path socket = directory.resolve("s");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket), 1);
        client = new UapiClient(socket);
    }

    @Test
    void aFullBacklogFailsTheRequest() throws IOException {
        try (var _ = SocketChannel.open(server.getLocalAddress());
                var _ = SocketChannel.open(server.getLocalAddress())) {
            assertThrows(SocketException.class, client::get);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "drop_invented=1\n"})
    void endlessResponsesAreCutOff(String piece) throws Exception {
        assertTrue(bytesTaken(piece, client::counters) < 1 << 20);
        assertTrue(bytesTaken(piece, client::get) < 10 << 20);
    }

    private long bytesTaken(String piece, Executable request) throws Exception {
        FutureTask<Long> device = new FutureTask<>(() -> sendForever(piece));
        Thread.ofPlatform().start(device);
        assertThrows(IOException.class, request);
        return device.get();
    }

    private long sendForever(String piece) {
        long sent = 0;
        try (SocketChannel connection = server.accept()) {
            connection.setOption(StandardSocketOptions.SO_SNDBUF, 65536);
            while (true) {
                sent += connection.write(UTF_8.encode(piece.repeat(1000)));
            }
        } catch (IOException _) {
            return sent;
        }
    }

    @Test
    void peersOfBrokenResponsesDoNotPileUp() {
        ParsedPeers cache = new ParsedPeers();
        for (int i = 1; i <= 10; i++) {
            String key = "public_key=%064x\n".formatted(i);
            String response =
                    key
                            + ("protocol_version=" + "1".repeat(400) + "\n").repeat(2500)
                            + "public_key=%064x\n".formatted(0);
            var in = new UapiInput(new ByteArrayInputStream(response.getBytes(UTF_8)));
            assertThrows(IOException.class, () -> UapiStateCodec.read(in, "get", cache));
        }
        assertNotNull(cache.get(new PublicKey(HexFormat.of().parseHex("%064x".formatted(10)))));
        assertNull(cache.get(new PublicKey(HexFormat.of().parseHex("%064x".formatted(1)))));
    }

    /// The agent keeps peers in maps by their keys.
    @Test
    void aRepeatedPeerIsRefused() {
        String response = "public_key=%064x\n".formatted(1).repeat(2) + "errno=0\n\n";
        var in = new UapiInput(new ByteArrayInputStream(response.getBytes(UTF_8)));
        assertThrows(IOException.class, () -> UapiStateCodec.read(in, "get", new ParsedPeers()));
    }
}
