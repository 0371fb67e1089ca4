// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Listens on an agent's socket, sends the responses that a test sets, and records the requests.
final class FakeAgent implements AutoCloseable {
    private final ServerSocketChannel server;
    private final Thread serving;
    private final Map<String, String> answers = new HashMap<>();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    private final List<SocketChannel> waiting = new ArrayList<>();

    FakeAgent(Path socket) throws IOException {
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        serving = Thread.ofPlatform().daemon().name("fake-agent").start(this::serve);
    }

    void answer(String path, int status, String body) {
        answers.put(path, head(status, body) + body);
    }

    /// Accepts requests for this path but never answers them.
    void leaveWaiting(String path) {
        answers.put(path, "");
    }

    List<String> requests() {
        return requests;
    }

    private static String head(int status, String body) {
        int length = body.getBytes(StandardCharsets.UTF_8).length;
        return "HTTP/1.1 " + status + " X\r\nContent-Length: " + length + "\r\n\r\n";
    }

    private void serve() {
        while (server.isOpen()) {
            try {
                SocketChannel caller = server.accept();
                String request = read(caller);
                requests.add(request);
                String path = request.split(" ", 3)[1];
                String answer = answers.getOrDefault(path, head(404, ""));
                if (answer.isEmpty()) {
                    waiting.add(caller);
                    continue;
                }
                caller.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.UTF_8)));
                caller.close();
            } catch (IOException _) {
                return;
            }
        }
    }

    private static String read(SocketChannel caller) throws IOException {
        StringBuilder text = new StringBuilder();
        ByteBuffer bytes = ByteBuffer.allocate(65_536);
        while (!complete(text) && caller.read(bytes) >= 0) {
            text.append(StandardCharsets.UTF_8.decode(bytes.flip()));
            bytes.clear();
        }
        return text.toString();
    }

    private static boolean complete(StringBuilder text) {
        int end = text.indexOf("\r\n\r\n");
        if (end < 0) {
            return false;
        }
        int length =
                text.substring(0, end)
                        .lines()
                        .filter(line -> line.startsWith("Content-Length: "))
                        .mapToInt(line -> Integer.parseInt(line.substring(16)))
                        .findFirst()
                        .orElse(0);
        return text.length() >= end + 4 + length;
    }

    /// Returns only when no more requests are answered: until the thread has returned from
    /// `accept`, the kernel still accepts connections.
    @Override
    public void close() {
        try {
            server.close();
            serving.join();
            for (SocketChannel caller : waiting) {
                caller.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// A console without input for the agent at a socket.
    static Console console(Path socket, OutputStream out, OutputStream err) {
        return new Console(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                socket);
    }
}
