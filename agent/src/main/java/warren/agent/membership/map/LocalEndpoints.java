// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeContent;
import warren.net.IpPrefix;
import warren.paths.LocalNat;

/// Computes the endpoints that this node advertises. Pure.
///
/// @param configured by the operator; if empty, the host's addresses are used
/// @param overlay the prefixes inside the tunnel, which are never advertised
public record LocalEndpoints(List<HostPort> configured, List<IpPrefix> overlay) {
    public List<HostPort> of(HostNetwork underlay, int port) {
        List<HostPort> usable = configured.stream().filter(this::isOutside).toList();
        return !usable.isEmpty()
                ? usable
                : underlay.ownAddresses().stream()
                        .map(address -> HostPort.of(address, port))
                        .filter(this::isOutside)
                        .limit(NodeContent.MAX_ENDPOINTS)
                        .toList();
    }

    /// Adds this node's public endpoint behind a NAT, unless endpoints are configured.
    public List<HostPort> withNat(List<HostPort> own, @Nullable LocalNat nat) {
        if (nat == null || !nat.advertised() || !configured.isEmpty()) {
            return own;
        }
        HostPort seen = HostPort.of(nat.outside().address(), nat.outside().port());
        Stream<HostPort> others =
                own.stream().filter(it -> !it.equals(seen)).limit(NodeContent.MAX_ENDPOINTS - 1);
        return isOutside(seen) ? Stream.concat(others, Stream.of(seen)).toList() : own;
    }

    private boolean isOutside(HostPort at) {
        return !at.isLiteral() || overlay.stream().noneMatch(it -> it.contains(at.address()));
    }
}
