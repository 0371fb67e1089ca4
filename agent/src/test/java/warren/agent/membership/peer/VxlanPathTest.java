// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.VxlanInterface;
import warren.agent.membership.map.LocalEndpoints;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.paths.LocalNat;
import warren.paths.SelectedPath;
import warren.paths.TestFinder;

/// When a peer is reached by VXLAN.
class VxlanPathTest {
    private static final long LATER = TimeUnit.SECONDS.toNanos(4);
    private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

    private final FakeKernel kernel = new FakeKernel();
    private boolean open = true;
    private final NodeRecord self = TestNodes.node("a", 1).own();
    private final TestFinder finder = new TestFinder();
    private final Map<NodeId, PeerState> device = new HashMap<>();
    private LocalState local = LocalState.NONE.withVxlan(subnets("10.0.0.0/24"), Map.of());
    private long nowNanos;

    @BeforeEach
    void thisNodeIsOnATrustedSubnet() {
        Link link = kernel.addLink("eth0", "", 1500, null);
        kernel.apply(new Change.SetLink(link.index(), LinkSettings.NONE.withUp(true)));
        kernel.assign(link, "10.0.0.1/24");
    }

    @Test
    void usesVxlanWithMutualTrustAndAVerifiedAddress() {
        Member peer = peer(MemberState.ALIVE, subnets("10.0.0.0/24"), "10.0.0.2");
        assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER), "nothing was heard yet");
        hear(peer, "10.0.0.2");
        assertEquals("10.0.0.2", remote(peer));
    }

    @Test
    void packetsStayInTheTunnelWhereAFirewallDropsVxlan() {
        Member peer = peer(MemberState.ALIVE, subnets("10.0.0.0/24"), "10.0.0.2");
        hear(peer, "10.0.0.2");
        open = false;
        assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER));
        assertEquals(IpAddress.parse("10.0.0.2"), map(peer).vxlanSender(peer.record()));
    }

    @Test
    void aPeerMaySendBeforeThisNodeDoes() {
        Member peer = peer(MemberState.ALIVE, subnets("10.0.0.0/24"), "10.0.0.2", "192.0.2.2");
        hear(peer, "10.0.0.2");
        assertInstanceOf(
                SelectedPath.Direct.class, selected(peer, LATER / 2), "it may not know yet");
        assertEquals(IpAddress.parse("10.0.0.2"), map(peer).vxlanSender(peer.record()));
    }

    /// The address that it announces here may belong to another host on this node's subnet.
    @Test
    void noVxlanWithAnotherSiteOnTheSameSubnet() {
        for (String heard : List.of("192.0.2.2", "198.51.100.7")) {
            Member peer = peer(MemberState.ALIVE, subnets("10.0.0.0/24"), "192.0.2.2", "10.0.0.2");
            hear(peer, heard);
            assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER));
            assertNull(map(peer).vxlanSender(peer.record()));
        }
    }

    @Test
    void aRestartedAgentKeepsTheKernelsVxlanPeers() {
        Member peer = peer(MemberState.ALIVE, subnets("10.0.0.0/24"), "10.0.0.2");
        local =
                local.withVxlan(
                        local.vxlan().trusted(), Map.of(peer.id(), IpAddress.parse("10.0.0.2")));
        assertEquals("10.0.0.2", remote(peer));
        hear(peer, "192.0.2.2");
        assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER));
    }

    @Test
    void oneSidedOrMismatchedTrustDoesNotCount() {
        for (List<IpPrefix> theirs : List.of(subnets(), subnets("10.0.0.0/16"))) {
            Member peer = peer(MemberState.ALIVE, theirs, "10.0.0.2");
            hear(peer, "10.0.0.2");
            assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER));
            assertNull(map(peer).vxlanSender(peer.record()));
        }
    }

    @Test
    void announcesTheObservedEndpointToo() {
        Endpoint seen = Endpoint.of(IpAddress.parse("198.51.100.7"), 40_112);
        LocalNat nat = new LocalNat(seen, false, true);
        List<IpPrefix> overlay = subnets("10.100.0.0/16");
        HostPort outside = HostPort.of(seen.address(), seen.port());
        List<HostPort> own = endpoints("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4");
        assertEquals(
                List.of(own.get(0), own.get(1), own.get(2), outside),
                new LocalEndpoints(List.of(), overlay).withNat(own, nat));
        assertEquals(
                own,
                new LocalEndpoints(own, overlay).withNat(own, nat),
                "its operator knows better");
    }

    @Test
    void noVxlanToASilentPeer() {
        Member peer = peer(MemberState.DEAD, subnets("10.0.0.0/24"), "10.0.0.2");
        hear(peer, "10.0.0.2");
        assertInstanceOf(SelectedPath.Direct.class, selected(peer, LATER));
    }

    @Test
    void aSubnetCountsOnlyIfAllItsAddressesAreAnnounced() {
        List<IpPrefix> trusted = subnets("10.0.0.0/24", "10.1.0.0/24");
        assertEquals(subnets("10.0.0.0/24"), own(trusted, "10.0.0.1", "192.0.2.1"));
        assertEquals(subnets(), own(trusted, "192.0.2.1"));
        kernel.assign(kernel.snapshot().links().getFirst(), "10.0.0.9/24");
        assertEquals(subnets(), own(trusted, "10.0.0.1"));
    }

    private List<IpPrefix> own(List<IpPrefix> trusted, String... announced) {
        return SharedSubnets.own(trusted, underlay(), endpoints(announced));
    }

    private String remote(Member peer) {
        return assertInstanceOf(SelectedPath.Vxlan.class, selected(peer, LATER))
                .remote()
                .toString();
    }

    /// Runs passes for a while. The peer answers all pings, and VXLAN probes if its port is open.
    private SelectedPath selected(Member peer, long nanos) {
        for (long end = nowNanos + nanos; nowNanos < end; nowNanos += LATER / 40) {
            finder.updateTopology(
                    MapTopology.of(
                            map(peer), underlay(), new EndpointNames(() -> {}), Map.of(), nowNanos),
                    nowNanos);
            finder.observe(device, NOW, nowNanos);
            finder.run(
                    to -> open && to.port() == VxlanInterface.PORT,
                    Endpoint.of(IpAddress.parse("10.0.0.1"), 1),
                    nowNanos);
        }
        return map(peer).path(peer.id());
    }

    private NetworkMap map(Member peer) {
        return NetworkMap.of(
                TestNodes.DESCRIPTOR,
                new MembersView(self, List.of(peer)),
                finder.snapshot(),
                local);
    }

    private HostNetwork underlay() {
        return new HostNetwork(kernel.snapshot());
    }

    private void hear(Member peer, String address) {
        PeerState state =
                new PeerState(
                        peer.record().content().wireguardKey(),
                        PresharedKey.none(),
                        Endpoint.of(IpAddress.parse(address), 51820),
                        NOW,
                        1,
                        1,
                        0,
                        List.of());
        device.put(peer.id(), state);
    }

    private static Member peer(MemberState state, List<IpPrefix> trusted, String... addresses) {
        var node = TestNodes.node("b", 2);
        NodeContent content =
                node.own().content().withEndpoints(endpoints(addresses)).withTrusted(trusted);
        NodeRecord record = NodeRecord.sign(content, node.identity(), TestNodes.CLUSTER);
        return TestMaps.member(record, state);
    }

    private static List<HostPort> endpoints(String... addresses) {
        return Arrays.stream(addresses).map(each -> HostPort.parse(each, 51820)).toList();
    }

    private static List<IpPrefix> subnets(String... texts) {
        return Arrays.stream(texts).map(IpPrefix::parse).toList();
    }
}
