// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.websocket.JoinStream;

/// A join connection through an entry point's listener.
record WebSocketJoinConnection(JoinStream stream) implements JoinConnection {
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
