// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.SettingsFile;
import warren.agent.machine.container.Containers;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.LocalEndpoints;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.RecordBudget;
import warren.control.Diagnosis;
import warren.control.TrustRequest;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;

/// Keeps the endpoints, claims, trusted subnets and relays in this node's record current. Confined
/// to the reconcile loop, except for the public methods.
public final class RecordPublisher {
    private final AgentConfig config;
    private final SettingsFile settings;
    private final TrustedSubnets subnets;
    private final Containers containers;
    private final GossipLoop gossip;
    private final LiveMap map;
    private volatile boolean reachable = true;
    private volatile List<IpAddress> unannounced = List.of();
    private volatile List<HostPort> localSeeds = List.of();

    public RecordPublisher(NodeCore core, TrustedSubnets subnets, Containers containers) {
        this.config = core.config();
        this.settings = core.settings();
        this.subnets = subnets;
        this.containers = containers;
        this.gossip = core.gossip();
        this.map = core.map();
        containers.limitClaims(claims -> recordExcess(claims, map.get().local().vxlan().trusted()));
    }

    void publish(HostNetwork underlay) {
        NetworkMap now = map.get();
        List<HostPort> endpoints = endpoints(underlay);
        reachable = !endpoints.isEmpty();
        localSeeds =
                new LocalEndpoints(List.of(), NodeAddress.inside(now.cluster()))
                        .of(underlay, config.joinPort());
        List<Claim> claims = containers.claims();
        gossip.publish(
                content -> {
                    NodeContent next =
                            content.withClaims(claims).withTrusted(now.local().vxlan().trusted());
                    if (!now.paths().equals(PathSnapshot.NONE)) { // or path discovery has not begun
                        next = next.withRelays(now.paths().relays());
                    }
                    // Keep the old endpoints while there are none, as when a link flaps.
                    return endpoints.isEmpty() ? next : next.withEndpoints(endpoints);
                });
    }

    private List<HostPort> endpoints(HostNetwork underlay) {
        NetworkMap now = map.get();
        LocalEndpoints own =
                new LocalEndpoints(
                        settings.current().endpoints(), NodeAddress.inside(now.cluster()));
        return own.withNat(own.of(underlay, config.tunnelPort()), now.paths().nat());
    }

    /// Returns the trusted subnets that this node is on, and updates [#unannounced].
    List<IpPrefix> findTrusted(HostNetwork underlay) {
        List<HostPort> endpoints = endpoints(underlay);
        unannounced = SharedSubnets.unannounced(subnets.all(), underlay, endpoints);
        return SharedSubnets.own(subnets.all(), underlay, endpoints);
    }

    void trust(TrustRequest change, HostNetwork underlay) throws IOException {
        subnets.change(change, underlay, next -> recordExcess(containers.claims(), next));
    }

    private int recordExcess(List<Claim> claims, List<IpPrefix> trusted) {
        return RecordBudget.excess(gossip.wanted().withClaims(claims).withTrusted(trusted));
    }

    public List<Diagnosis> problems() {
        return reachable ? List.of() : List.of(noEndpoint());
    }

    /// This host's addresses that are in a trusted subnet, but not among its endpoints.
    public List<IpAddress> unannounced() {
        return unannounced;
    }

    /// The host's own addresses with the join port, whether or not they are advertised.
    public List<HostPort> localSeeds() {
        return localSeeds;
    }

    static Diagnosis noEndpoint() {
        return ProblemCode.NO_ENDPOINT
                .of("this host has no address that other nodes can reach")
                .fix("bring its network link up, or add an address")
                .fix("set a reachable name or address on this host", "warren endpoint --set HOST");
    }
}
