// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.ByteArrayOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketImpl;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A socket that reads and writes several TLS records with one system call. The JDK's TLS would
/// use one or two for each. The buffers grow with the traffic. One thread at a time may read, and
/// one may write. Closing a stream does not close the socket.
class BatchingSocket extends Socket {
    private static final int MIN_READ = 2 << 10;
    static final int MAX_READ = 128 << 10;

    private final Input input = new Input();
    private final Output output = new Output();
    private volatile Flushable beforeRead = () -> {};
    private volatile boolean corked;
    private @Nullable InputStream kernelInput;

    /// Creates an unconnected client socket.
    BatchingSocket() {
        super(Proxy.NO_PROXY);
    }

    /// @param impl null for a socket that a server will accept
    BatchingSocket(@Nullable SocketImpl impl) throws IOException {
        super(impl);
    }

    /// @param action runs before each read from the kernel, which may block. All buffered input has
    ///     been consumed by then
    final void beforeRead(Flushable action) {
        beforeRead = action;
    }

    /// Like `TCP_CORK`, which the JDK lacks: what is written while corked is sent with the first
    /// write afterwards.
    final void cork(boolean on) {
        corked = on;
    }

    /// Reads from the kernel; -1 at the end of the stream.
    int receive(byte[] buffer, int length) throws IOException {
        if (kernelInput == null) {
            kernelInput = super.getInputStream();
        }
        return kernelInput.read(buffer, 0, length);
    }

    @Override
    public final InputStream getInputStream() {
        return input;
    }

    @Override
    public final OutputStream getOutputStream() {
        return output;
    }

    private final class Input extends InputStream {
        private byte[] buffer = new byte[MIN_READ];
        private int start;
        private int end;

        /// Returns false at the end of the stream.
        private boolean fill() throws IOException {
            if (start == end) {
                beforeRead.flush();
                if (end == buffer.length && end < MAX_READ) {
                    buffer = new byte[2 * end];
                }
                end = Math.max(0, receive(buffer, buffer.length));
                start = 0;
            }
            return start < end;
        }

        @Override
        public int read() throws IOException {
            return fill() ? buffer[start++] & 0xff : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, end - start);
            System.arraycopy(buffer, start, bytes, offset, count);
            start += count;
            return count;
        }
    }

    private final class Output extends OutputStream {
        private final ByteArrayOutputStream held = new ByteArrayOutputStream();
        private @Nullable OutputStream kernel;

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (kernel == null) {
                kernel = BatchingSocket.super.getOutputStream();
            }
            if (corked) {
                held.write(bytes, offset, length);
            } else if (held.size() == 0) {
                kernel.write(bytes, offset, length);
            } else {
                held.write(bytes, offset, length);
                held.writeTo(kernel);
                held.reset();
            }
        }
    }
}
