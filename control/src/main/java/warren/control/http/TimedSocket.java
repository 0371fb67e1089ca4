// SPDX-License-Identifier: Apache-2.0
package warren.control.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;

/// A Unix socket whose reads and writes share a deadline. Any thread may close it.
final class TimedSocket extends InputStream {
    private final SocketChannel channel;
    private final Selector selector;
    private long deadlineNanos;

    TimedSocket(Path path, Duration timeout) throws IOException {
        setTimeout(timeout);
        channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            // On Linux this completes or fails at once, even if the server's backlog is full.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(path));
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    void setTimeout(Duration timeout) {
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (channel.write(bytes) == 0) {
                await(SelectionKey.OP_WRITE);
            }
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
        int count;
        while ((count = channel.read(buffer)) == 0 && length > 0) {
            await(SelectionKey.OP_READ);
        }
        return count;
    }

    private void await(int operation) throws IOException {
        long millis = (deadlineNanos - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
            throw new SocketTimeoutException("timed out");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        try {
            channel.register(selector, operation);
            selector.select(millis);
            selector.selectedKeys().clear();
        } catch (IllegalStateException e) {
            throw new IOException("connection closed by another thread", e);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
