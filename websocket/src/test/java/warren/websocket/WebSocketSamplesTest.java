// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

/// Reads what earlier releases wrote. `testing/systemtest/wire-samples` creates the samples.
@ParameterizedClass
@ValueSource(strings = "82335dca")
final class WebSocketSamplesTest {
    private static final Path SAMPLES = Path.of("src/test/resources/wire");

    @Parameter String release;

    @Test
    void hellosKeepTheirLayout() throws IOException {
        Hello tunnel = new Hello.Tunnel(new UUID(1, 2));
        assertEquals(tunnel, Hello.parse(sample("tunnel-hello")));
        assertEquals(sample("tunnel-hello"), tunnel.encode());
        assertEquals(new Hello.Join(), Hello.parse(sample("join-hello")));
        assertEquals(sample("join-hello"), new Hello.Join().encode());
        assertArrayEquals(
                sample("join-replies").array(), new byte[] {Hello.ACCEPTED, Hello.AGENT_STOPPED});
    }

    @Test
    void datagramsArriveOnTheirChannels() throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        new Frame().write(frame, sample("packets"), true);
        byte[] memory = new byte[WebSocketConnection.MAX_MESSAGE];
        List<String> received = new ArrayList<>();
        RunReader reader =
                new RunReader(
                        MemorySegment.ofArray(memory),
                        (channel, offset, length, _) ->
                                received.add(
                                        channel
                                                + " "
                                                + new String(memory, offset, length, ISO_8859_1)));

        WebSocketConnection connection = LimitsTest.receiving(frame.toString(ISO_8859_1));
        try (DatagramStream stream = new DatagramStream(connection, new BatchingSocket())) {
            stream.run(
                    new DatagramStream.Receiver() {
                        @Override
                        public boolean receive(ByteBuffer datagrams) throws IOException {
                            return reader.read(datagrams, 1);
                        }

                        @Override
                        public void flush() throws IOException {
                            reader.finish();
                        }
                    });
        }

        assertEquals(List.of(Datagrams.TUNNEL + " tunnel", Datagrams.RELAY + " relay"), received);
    }

    @Test
    void settingsLoadCompletely() throws IOException {
        Endpoint address = Endpoint.of(IpAddress.parse("192.0.2.1"), 443);
        List<WebSocketUrl> urls =
                List.of(
                        WebSocketUrl.parse("wss://entry.example/warren"),
                        WebSocketUrl.parse("wss://[2001:db8::1]:8443#" + "ab".repeat(32)));
        ProcessSettings settings =
                new ProcessSettings(
                        51820,
                        51822,
                        new ProbePorts(7, 8, 9),
                        new ProcessSettings.Server(address, 51821, true, "certificate\nkey\n"),
                        Map.of(-7L, urls),
                        new ProxySettings("http://user:password@proxy.example:3128", "10.0.0.0/8"),
                        new UUID(3, 4));
        assertEquals(settings, ProcessSettings.load(SAMPLES.resolve(release)));
    }

    private ByteBuffer sample(String name) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(SAMPLES.resolve(release).resolve(name)));
    }
}
