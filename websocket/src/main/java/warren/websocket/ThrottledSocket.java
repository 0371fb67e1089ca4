// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import warren.net.limit.TokenBucket;

/// An accepted socket that is read slowly until a member is at the other end. Otherwise any host
/// could use up the CPU with a flood of TLS records or frames.
final class ThrottledSocket extends BatchingSocket {
    static final int BURST_BYTES = 32 << 10;

    /// 16 kB/s.
    static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / 16_000;

    /// The size of a throttled read, by which the burst may be exceeded. It never fills the input
    /// buffer, which therefore does not grow.
    static final int STEP_BYTES = 1 << 10;

    /// A server socket that accepts each connection as a [ThrottledSocket].
    static final class Server extends ServerSocket {
        Server() throws IOException {}

        @Override
        public ThrottledSocket accept() throws IOException {
            ThrottledSocket socket = new ThrottledSocket();
            implAccept(socket);
            return socket;
        }
    }

    private final TokenBucket bytes = new TokenBucket(BURST_BYTES, NANOS_PER_BYTE);
    private volatile BooleanSupplier authenticated = () -> false;

    private ThrottledSocket() throws IOException {
        super(null);
    }

    void unthrottleWhen(BooleanSupplier condition) {
        authenticated = condition;
    }

    @Override
    int receive(byte[] buffer, int length) throws IOException {
        if (authenticated.getAsBoolean()) {
            return super.receive(buffer, length);
        }
        int count = super.receive(buffer, Math.min(length, STEP_BYTES));
        while (count > 0 && !bytes.take(count, System.nanoTime())) {
            LockSupport.parkNanos(STEP_BYTES * NANOS_PER_BYTE);
        }
        return count;
    }
}
