// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinResponder;

/// A join connection over TCP on the underlay.
final class TcpJoinConnection implements JoinConnection {
    private static final int CONNECT_MILLIS = 3000;
    private static final int CHUNK = 16 << 10;

    private final Socket socket;
    private final byte[] chunk = new byte[CHUNK];
    private final long deadlineNanos =
            System.nanoTime() + TimeUnit.SECONDS.toNanos(JoinResponder.TIMEOUT_SECONDS);

    TcpJoinConnection(Socket connected) {
        this.socket = connected;
    }

    static TcpJoinConnection open(InetAddress address, int port) throws IOException {
        return new TcpJoinConnection(connect(address, port));
    }

    static Socket connect(InetAddress address, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    @Override
    public byte @Nullable [] read() throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (millis <= 0) {
            throw new SocketTimeoutException("no answer in time");
        }
        socket.setSoTimeout((int) millis);
        int read = socket.getInputStream().read(chunk);
        return read < 0 ? null : Arrays.copyOf(chunk, read);
    }

    @Override
    public boolean isUnattended(Duration timeout) throws IOException {
        socket.shutdownOutput();
        socket.setSoTimeout((int) timeout.toMillis());
        try {
            int _ = socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException _) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
