// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.net.IpAddress;

/// A connection to a member in the same JVM. The member answers during the joining node's `write`.
final class MemoryJoin implements JoinConnection {
    private final JoinHandler handler;
    private final IpAddress source;
    private final boolean losesWelcome;
    private final @Nullable JoinRelay relay;
    private final @Nullable JoinResponder responder;
    private final ByteArrayOutputStream answer = new ByteArrayOutputStream();

    /// @param losesWelcome whether the response to an admitted node is lost
    MemoryJoin(JoinHandler handler, IpAddress source, boolean losesWelcome) {
        this.handler = handler;
        this.source = source;
        this.losesWelcome = losesWelcome;
        this.relay = handler.relay();
        this.responder = relay == null ? handler.responder() : null;
        if (responder != null) {
            responder.connectedFrom(source);
        }
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        if (relay == null) {
            follow(responder.onBytes(bytes).iterator());
        } else {
            var _ = relay.onBytes(bytes, answer);
        }
    }

    private void follow(Iterator<JoinAction> steps) throws IOException {
        while (steps.hasNext()) {
            switch (steps.next()) {
                case JoinAction.Send(byte[] bytes) -> answer.writeBytes(bytes);
                case JoinAction.Install install -> {
                    handler.install(install, source);
                    if (losesWelcome) {
                        throw new IOException("Read timed out");
                    }
                    follow(responder.installed());
                }
                case JoinAction.Failed _, JoinAction.Done _, JoinAction.Joined _ -> {}
            }
        }
    }

    @Override
    public byte @Nullable [] read() {
        byte[] bytes = answer.toByteArray();
        answer.reset();
        return bytes.length == 0 ? null : bytes;
    }

    @Override
    public void close() throws IOException {
        if (relay == null) {
            responder.close();
        } else {
            relay.close();
        }
    }
}
