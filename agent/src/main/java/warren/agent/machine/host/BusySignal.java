// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Tells a joining node that a rate limit has ended its exchange: the member sends one byte, and
/// closes the connection. That byte is less than a frame's length prefix, so earlier releases see a
/// closed connection, which they also treat as a temporary failure.
///
/// The signal is not authenticated. A forged signal only makes the node try again.
public final class BusySignal {
    private static final byte[] BYTES = {(byte) 0xff};

    private BusySignal() {}

    /// The member was too busy for this exchange.
    public static final class BusyException extends IOException {
        private static final long serialVersionUID = 1;

        BusyException() {
            super("too many joins at once");
        }
    }

    static void send(OutputStream out) throws IOException {
        out.write(BYTES);
    }

    /// Wraps a connection so that a read throws [BusyException] if the stream ends with the signal.
    public static JoinConnection watch(JoinConnection connection) {
        return new JoinConnection() {
            private boolean signalled;

            @Override
            public void write(byte[] bytes) throws IOException {
                connection.write(bytes);
            }

            @Override
            public byte @Nullable [] read() throws IOException {
                byte[] bytes = connection.read();
                if (bytes == null && signalled) {
                    throw new BusyException();
                }
                // The signal answers a whole message, so it never arrives together with a frame.
                signalled = Arrays.equals(bytes, BYTES);
                return bytes;
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }
}
