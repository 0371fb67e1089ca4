// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A client's first message, which says what the connection carries. `docs/internals/protocols.md`
/// has the layout.
sealed interface Hello {
    /// The entry point's replies to [Join].
    byte ACCEPTED = 0;

    byte AGENT_STOPPED = 1;

    /// @param token a secret that identifies the client. A new connection with the same token takes
    ///     over the client's loopback endpoint
    record Tunnel(UUID token) implements Hello {
        @Override
        public ByteBuffer encode() {
            return ByteBuffer.allocate(17)
                    .put((byte) 1)
                    .putLong(token.getMostSignificantBits())
                    .putLong(token.getLeastSignificantBits())
                    .flip();
        }
    }

    record Join() implements Hello {
        @Override
        public ByteBuffer encode() {
            return ByteBuffer.wrap(new byte[] {2});
        }
    }

    ByteBuffer encode();

    /// Ignores trailing bytes.
    static Hello parse(@Nullable ByteBuffer message) throws ProtocolException {
        int kind = message == null || !message.hasRemaining() ? 0 : message.get();
        if (message != null && kind == 1 && message.remaining() >= 16) {
            return new Tunnel(new UUID(message.getLong(), message.getLong()));
        }
        if (kind == 2) {
            return new Join();
        }
        throw new ProtocolException("not a Warren client");
    }
}
