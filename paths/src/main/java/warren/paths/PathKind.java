// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.port.Loopback;

/// What kind of path an endpoint stands for, in order of preference. [Peer#kind] classifies
/// endpoints.
public enum PathKind {
    /// On a subnet that both nodes trust, where VXLAN may follow WireGuard.
    TRUSTED,
    /// On a link of this host, or on its private network behind a gateway.
    NEAR,
    FAR,
    /// Another member, which forwards.
    RELAY,
    /// This node's connection to the peer, which is an entry point.
    WEBSOCKET,
    /// The peer's connection to this node, which is an entry point. As good as [#WEBSOCKET].
    WEBSOCKET_CLIENT,
    /// An entry point that forwards, reached over WebSocket.
    WEBSOCKET_RELAY;

    /// The kind of a loopback endpoint of the WebSocket process; null for any other endpoint.
    static @Nullable PathKind ofLoopback(Endpoint endpoint) {
        Loopback.Role role = Loopback.role(endpoint);
        return role == null
                ? null
                : switch (role) {
                    case TUNNEL -> WEBSOCKET;
                    case CLIENT -> WEBSOCKET_CLIENT;
                    case RELAY -> WEBSOCKET_RELAY;
                };
    }

    /// Whether a WebSocket connection reaches all the way to the peer.
    static boolean isConnection(@Nullable PathKind kind) {
        return kind == WEBSOCKET || kind == WEBSOCKET_CLIENT;
    }

    static boolean usesWebSocket(@Nullable PathKind kind) {
        return isConnection(kind) || kind == WEBSOCKET_RELAY;
    }

    boolean isBetterThan(PathKind other) {
        return compareTo(other) < 0 && !(isConnection(this) && isConnection(other));
    }

    boolean isRelay() {
        return this == RELAY || this == WEBSOCKET_RELAY;
    }

    /// Whether datagrams go straight to the peer.
    boolean isDirectUdp() {
        return compareTo(RELAY) < 0;
    }
}
