// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.ebpf.Destination;
import warren.agent.machine.ebpf.PermitKey;
import warren.agent.machine.ebpf.TrackedConnections;
import warren.agent.membership.map.NetworkMap;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Makes conntrack pick up the connections that move from the fast path to the normal path.
/// Confined to the reconcile loop.
final class ConntrackHandover {
    private final TrackedConnections connections;

    /// The prefixes that were on the fast path after the last change of the table.
    private Set<IpPrefix> fast = Set.of();

    ConntrackHandover(TrackedConnections connections) {
        this.connections = connections;
    }

    /// @param table the destinations that the eBPF programs use now
    /// @param inherited whether this agent's programs have just replaced an earlier agent's
    ///     programs, whose table is unknown
    void tableChanged(NetworkMap map, Map<IpPrefix, Destination> table, boolean inherited) {
        Set<IpPrefix> stillFast = new HashSet<>();
        List<IpPrefix> moved = new ArrayList<>();
        table.forEach(
                (prefix, destination) -> {
                    if (!(destination instanceof Destination.Normal)) {
                        stillFast.add(prefix);
                    } else if (inherited || fast.contains(prefix)) {
                        moved.add(prefix);
                    }
                });
        fast = stillFast;
        if (!moved.isEmpty()) {
            connections.resume(
                    (address, _) -> {
                        IpAddress ipv4 = map.ipv4(address);
                        return ipv4 != null && moved.stream().anyMatch(it -> it.contains(ipv4));
                    });
        }
    }

    /// A protected container's own connections to a client may have used the client's permit.
    void permitsRevoked(NetworkMap map, List<PermitKey> revoked) {
        record Pair(@Nullable IpAddress server, @Nullable IpAddress client) {}
        Set<Pair> pairs = new HashSet<>();
        for (PermitKey permit : revoked) {
            IpAddress server = IpAddress.v4(permit.server());
            if (map.container(server) != null) {
                pairs.add(new Pair(server, IpAddress.v4(permit.client())));
            }
        }
        if (!pairs.isEmpty()) {
            connections.resume(
                    (one, other) -> pairs.contains(new Pair(map.ipv4(one), map.ipv4(other))));
        }
    }

    void turnedOff() {
        fast = Set.of();
        connections.resume((_, _) -> true);
    }
}
