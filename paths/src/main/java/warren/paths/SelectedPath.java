// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// How one peer is reached. Immutable.
public sealed interface SelectedPath {
    /// Where the tunnel may try the peer, best first; empty if only the peer can start a session.
    List<Endpoint> endpoints();

    /// The largest packet that a container may send there.
    int mtu();

    /// The member that forwards; null if none does.
    default @Nullable NodeId by() {
        return null;
    }

    /// Whether packets go through a relay or over WebSocket, to the only one of the [#endpoints].
    default boolean isIndirect() {
        return this instanceof Relayed || this instanceof WebSocket;
    }

    /// Container traffic uses VXLAN, unencrypted; all other traffic uses the tunnel.
    ///
    /// @param remote the peer's address on a subnet that both nodes trust
    record Vxlan(List<Endpoint> endpoints, int mtu, IpAddress remote) implements SelectedPath {}

    /// Through the tunnel, to the peer itself.
    record Direct(List<Endpoint> endpoints, int mtu) implements SelectedPath {}

    /// Through the tunnel, whose encrypted packets another member forwards.
    record Relayed(Endpoint relay, NodeId by, int mtu) implements SelectedPath {
        @Override
        public List<Endpoint> endpoints() {
            return List.of(relay);
        }
    }

    /// Through the tunnel, whose encrypted packets a WebSocket connection carries.
    ///
    /// @param local the loopback endpoint that stands for the other end
    /// @param isToEntryPoint whether this node has opened the connection, and the peer is the entry
    ///     point
    record WebSocket(Endpoint local, @Nullable NodeId by, int mtu, boolean isToEntryPoint)
            implements SelectedPath {
        @Override
        public List<Endpoint> endpoints() {
            return List.of(local);
        }
    }
}
