// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.port.FixedPorts;
import warren.net.port.Loopback;

/// Knows at which endpoints members would run their relays, and so which paths are relayed.
/// Several members can have the same address, as when a new machine gets that of a dead one. The
/// relay then belongs to the member that has answered there, or else to a live one.
final class RelayEndpoints {
    private final Map<Endpoint, NodeId> members = new HashMap<>();
    private final Map<Endpoint, NodeId> confirmed = new HashMap<>();

    /// The endpoint of the relay of a member that is reached at `tunnel`.
    static Endpoint of(Endpoint tunnel) {
        return PathKind.ofLoopback(tunnel) == PathKind.WEBSOCKET
                ? Loopback.relayOf(tunnel)
                : Endpoint.of(tunnel.address(), FixedPorts.RELAY);
    }

    /// Notes that a member is reached at `tunnel`, and returns the endpoint of its relay.
    @CanIgnoreReturnValue
    Endpoint add(NodeId member, Endpoint tunnel, boolean alive) {
        Endpoint relay = of(tunnel);
        if (!relay.equals(tunnel.withoutSource())) { // or the member is itself behind that relay
            if (alive) {
                members.put(relay, member);
            } else {
                members.putIfAbsent(relay, member);
            }
        }
        return relay;
    }

    /// Sets the relays that answer this node's registrations. [#clear] keeps them.
    void confirm(Map<NodeId, Endpoint> usable) {
        confirmed.clear();
        usable.forEach((member, at) -> confirmed.put(at, member));
    }

    void clear() {
        members.clear();
    }

    @Nullable NodeId memberAt(Endpoint endpoint) {
        NodeId member = members.get(endpoint);
        return member == null ? null : confirmed.getOrDefault(endpoint, member);
    }
}
