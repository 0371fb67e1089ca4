// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.websocket.JoinStream;

/// A joining node's connection to a member. Reads fail once the time limit of a join exchange has
/// passed. Not thread-safe.
public interface JoinConnection extends Closeable {
    void write(byte[] bytes) throws IOException;

    /// Waits for the next bytes; null at the end of the stream.
    byte @Nullable [] read() throws IOException;

    /// Ends the connection without sending data, and returns whether the member has failed to close
    /// its end in time. The kernel accepts TCP connections even for a frozen agent. Other kinds of
    /// connection cannot tell, and return false.
    default boolean isUnattended(Duration timeout) throws IOException {
        return false;
    }

    /// A join connection through an entry point's listener.
    record WebSocket(JoinStream stream) implements JoinConnection {
        @Override
        public void write(byte[] bytes) throws IOException {
            stream.write(bytes);
        }

        @Override
        public byte @Nullable [] read() throws IOException {
            return stream.read();
        }

        @Override
        public void close() {
            stream.close();
        }
    }
}
