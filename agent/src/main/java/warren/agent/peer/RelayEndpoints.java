// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.tunnel.relay.RelayOptions;
import warren.websocket.Loopback;

/// Knows at which endpoints members would run their relays, and so which paths are relayed.
/// Confined to the `paths` loop.
final class RelayEndpoints {
    private final Map<Endpoint, NodeId> members = new HashMap<>();

    /// The endpoint of the relay of a member that is reached at `tunnel`.
    @CanIgnoreReturnValue
    Endpoint add(NodeId member, Endpoint tunnel) {
        Endpoint relay =
                PathKind.ofLoopback(tunnel) == PathKind.WEBSOCKET
                        ? Loopback.relayOf(tunnel)
                        : Endpoint.of(tunnel.address(), RelayOptions.PORT);
        if (!relay.equals(tunnel.withoutSource())) { // or the member is itself behind that relay
            members.put(relay, member);
        }
        return relay;
    }

    void clear() {
        members.clear();
    }

    @Nullable NodeId memberAt(Endpoint endpoint) {
        return members.get(endpoint);
    }
}
