// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.util.List;
import warren.agent.kernel.HostNetwork;
import warren.agent.member.GossipLoop;
import warren.agent.path.PathSnapshot;
import warren.agent.path.Paths;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.RecordBudget;
import warren.net.IpPrefix;

/// Keeps the endpoints, claims, trusted subnets and relays in this node's record current. Confined
/// to the reconcile loop, except for [#isReachable] and [#localSeeds].
final class RecordPublisher {
    private final Reconciler.Parts parts;
    private final GossipLoop gossip;
    private final VxlanStep vxlan;
    private final List<IpPrefix> overlay;
    private volatile boolean reachable = true;
    private volatile List<HostPort> localSeeds = List.of();

    RecordPublisher(Reconciler.Parts parts, GossipLoop gossip, VxlanStep vxlan) {
        this.parts = parts;
        this.gossip = gossip;
        this.vxlan = vxlan;
        this.overlay = NodeAddress.inside(parts.node().cluster());
    }

    /// Publishes what our record should say now, where it says something else.
    void publish(HostNetwork underlay) {
        List<HostPort> endpoints = endpoints(underlay);
        List<IpPrefix> trusted = vxlan.trusted();
        reachable = !endpoints.isEmpty();
        localSeeds = Paths.announced(List.of(), underlay, overlay, parts.config().joinPort());
        var claims = parts.containers().claims();
        PathSnapshot found = parts.prober().snapshot();
        gossip.publish(
                content -> {
                    NodeContent next = content.withClaims(claims).withTrusted(trusted);
                    if (!found.equals(PathSnapshot.NONE)) { // nobody was asked yet
                        next = next.withRelays(found.relays());
                    }
                    // Without any address for a moment, as while a link flaps, the old ones stay.
                    return endpoints.isEmpty() ? next : next.withEndpoints(endpoints);
                });
    }

    List<HostPort> endpoints(HostNetwork underlay) {
        List<HostPort> configured = parts.settings().current().endpoints();
        return parts.paths()
                .withOutside(
                        configured,
                        Paths.announced(
                                configured, underlay, overlay, parts.config().tunnelPort()));
    }

    int recordExcess(List<Claim> claims, List<IpPrefix> trusted) {
        return RecordBudget.excess(gossip.wanted().withClaims(claims).withTrusted(trusted));
    }

    boolean isReachable() {
        return reachable;
    }

    List<HostPort> localSeeds() {
        return localSeeds;
    }
}
