// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

/// Writes a message of each kind, and the settings of the WebSocket process, into a directory.
final class WebSocketSamples {
    static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        write(directory.resolve("tunnel-hello"), new Hello.Tunnel(new UUID(1, 2)).encode());
        write(directory.resolve("join-hello"), new Hello.Join().encode());
        Files.write(
                directory.resolve("join-replies"),
                new byte[] {Hello.ACCEPTED, Hello.AGENT_STOPPED});
        write(directory.resolve("packets"), packets());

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
        settings.save(directory);
    }

    /// A connection's first message, with a datagram on each channel.
    private static ByteBuffer packets() throws ReflectiveOperationException {
        DatagramStream stream = new DatagramStream(null, null);
        MemorySegment memory = MemorySegment.ofArray("tunnelrelay".getBytes(US_ASCII));
        stream.send(Datagrams.TUNNEL, memory, 0, 6, 6, System.nanoTime());
        stream.send(Datagrams.RELAY, memory, 6, 5, 5, System.nanoTime());
        ByteBuffer message = ByteBuffer.allocate(WebSocketConnection.MAX_MESSAGE);
        Method fill = DatagramStream.class.getDeclaredMethod("fill", ByteBuffer.class);
        fill.setAccessible(true);
        fill.invoke(stream, message);
        return message.flip();
    }

    private static void write(Path file, ByteBuffer message) throws IOException {
        Files.write(file, Arrays.copyOf(message.array(), message.limit()));
    }
}
