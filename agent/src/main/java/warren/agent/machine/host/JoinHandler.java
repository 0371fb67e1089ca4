// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.net.IpAddress;

/// Serves the join port: answers joining nodes and admits them. Thread-safe.
public interface JoinHandler {
    /// Creates the responder for one connection.
    ///
    /// @throws UncheckedIOException if this node does not accept joins
    JoinResponder responder();

    /// Admits a node that has proved that it holds the secret. Returns when it is a peer of the
    /// tunnel.
    ///
    /// @param source the address from which it connected
    void install(JoinAction.Install wanted, IpAddress source) throws IOException;

    /// Creates the relay for one connection; null unless this node is a worker.
    default @Nullable JoinRelay relay() {
        return null;
    }
}
