// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.HostPort;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Orders the endpoints at which a peer may be reached. Pure, except that it looks up DNS names.
///
/// @param overlay prefixes within the tunnel: never an endpoint, or the tunnel would carry itself
record Candidates(EndpointNames names, HostNetwork underlay, List<IpPrefix> overlay) {

    /// Returns a peer's endpoints, best first: both announced and observed, then on a network of
    /// this host, then the other announced ones in their order. An address that was only observed
    /// comes last, because it may be a NAT's.
    List<Endpoint> of(List<HostPort> announced, @Nullable IpAddress observed, long nowNanos) {
        Set<Endpoint> all = new LinkedHashSet<>();
        for (HostPort each : announced) {
            for (IpAddress address : addresses(each, nowNanos)) {
                all.add(Endpoint.of(address, each.port()));
            }
        }
        if (observed != null && !announced.isEmpty()) {
            all.add(Endpoint.of(observed, announced.getFirst().port()));
        }
        all.removeIf(each -> overlay.stream().anyMatch(it -> it.contains(each.address())));
        List<Endpoint> usable = new ArrayList<>(all);
        usable.removeIf(each -> !underlay.reaches(each.address()));
        // The routes may be in other tables, so keep all endpoints if none has one.
        List<Endpoint> sorted = usable.isEmpty() ? new ArrayList<>(all) : usable;
        sorted.sort(Comparator.comparingInt(each -> rank(each, announced, observed)));
        return List.copyOf(sorted);
    }

    private int rank(Endpoint each, List<HostPort> announced, @Nullable IpAddress observed) {
        boolean seen = each.address().equals(observed);
        boolean isAnnounced =
                announced.stream()
                        .anyMatch(one -> !one.isLiteral() || one.address().equals(each.address()));
        if (seen && isAnnounced) {
            return 0;
        }
        return seen ? 3 : underlay.isNear(each.address()) ? 1 : 2;
    }

    private List<IpAddress> addresses(HostPort each, long nowNanos) {
        return each.isLiteral() ? List.of(each.address()) : names.addresses(each.host(), nowNanos);
    }
}
