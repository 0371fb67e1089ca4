// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;

/// Random clusters whose claims crowd a small range, so that most of them collide.
@ExtendWith(FastCurves.class)
class NetworkMapPropertyTest {
    private static final int CLUSTERS = 60;
    private static final IpPrefix RANGE = IpPrefix.parse("10.100.4.0/24");
    private static final IpPrefix LAN = IpPrefix.parse("192.0.2.0/24");

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void everyAddressHasOneOwnerAndIsRoutedToIt() {
        int owned = 0;
        for (int round = 0; round < CLUSTERS; round++) {
            List<Member> all = cluster();
            NetworkMap map = map(all.getFirst(), all, PathSnapshot.NONE, LocalState.NONE);
            for (IpAddress address : addresses()) {
                List<NodeId> routed = longestMatches(map, all, address);
                assertEquals(
                        Stream.ofNullable(map.owner(address)).toList(),
                        routed,
                        "seed " + seed + ", " + address);
                owned += routed.size();
            }
        }
        assertTrue(owned > 0);
    }

    @Test
    void nodesWithTheSameRecordsAgree() {
        for (int round = 0; round < CLUSTERS; round++) {
            List<Member> all = cluster();
            NetworkMap first = map(all.getFirst(), all, PathSnapshot.NONE, LocalState.NONE);
            for (Member self : all.stream().filter(it -> it.state().isListed()).toList()) {
                // Each has its own order, its own paths and its own idea of who is alive.
                List<Member> seen = new ArrayList<>(all);
                seen.replaceAll(
                        it -> it.state().isListed() ? member(it.record(), listedState()) : it);
                Collections.shuffle(seen, random);
                NetworkMap other = map(self, seen, paths(all), local());
                for (IpAddress address : addresses()) {
                    assertEquals(
                            first.owner(address),
                            other.owner(address),
                            "seed " + seed + ", " + address);
                }
                for (Member each : all) {
                    assertEquals(
                            first.allowedIps(each.record()),
                            other.allowedIps(each.record()),
                            "seed " + seed);
                }
            }
        }
    }

    @Test
    void vxlanAndMtuInvariantsHold() {
        int unencrypted = 0;
        for (int round = 0; round < 5 * CLUSTERS; round++) {
            List<Member> all = cluster();
            NetworkMap map = map(all.getFirst(), all, paths(all), local());
            for (Member peer : map.peers()) {
                assertTrue(
                        map.mtu(peer.id()) <= Math.min(map.mtu(), map.path(peer.id()).mtu()),
                        "seed " + seed);
                if (map.path(peer.id()) instanceof SelectedPath.Vxlan path) {
                    unencrypted++;
                    assertEquals(List.of(LAN), map.local().vxlan().trusted(), "seed " + seed);
                    assertEquals(List.of(LAN), peer.record().content().trusted(), "seed " + seed);
                    assertEquals(
                            path.remote(),
                            map.paths().paths().get(peer.id()).verified(),
                            "seed " + seed);
                    assertFalse(peer.state() == MemberState.DEAD, "seed " + seed);
                }
            }
        }
        assertTrue(unencrypted > 0);
    }

    /// The nodes whose allowed IPs match best, as WireGuard and the kernel would choose.
    private static List<NodeId> longestMatches(
            NetworkMap map, List<Member> all, IpAddress address) {
        TreeMap<Integer, Set<NodeId>> byLength = new TreeMap<>();
        for (Member member : all) {
            for (IpPrefix prefix : map.allowedIps(member.record())) {
                if (prefix.contains(address)) {
                    byLength.computeIfAbsent(prefix.length(), _ -> new HashSet<>())
                            .add(member.id());
                }
            }
        }
        return byLength.isEmpty() ? List.of() : List.copyOf(byLength.lastEntry().getValue());
    }

    private static List<IpAddress> addresses() {
        return IntStream.range(0, 256)
                .mapToObj(NetworkMapPropertyTest::address)
                .flatMap(it -> Stream.of(it, NodeAddress.container(TestNodes.CLUSTER, it)))
                .toList();
    }

    private static IpAddress address(int offset) {
        return IpAddress.v4((int) RANGE.address().low() + offset);
    }

    private static NetworkMap map(
            Member self, List<Member> all, PathSnapshot paths, LocalState local) {
        List<Member> others = all.stream().filter(it -> !it.id().equals(self.id())).toList();
        return NetworkMap.of(
                TestNodes.DESCRIPTOR, new MembersView(self.record(), others), paths, local);
    }

    /// The first member is alive.
    private List<Member> cluster() {
        List<Member> all = new ArrayList<>();
        for (int i = 2 + random.nextInt(6); i > 0; i--) {
            Map<IpPrefix, Claim> claims = new TreeMap<>();
            for (int count = random.nextInt(5); count > 0; count--) {
                int length = random.nextBoolean() ? 32 : 25 + random.nextInt(5);
                IpPrefix prefix = new IpPrefix(address(random.nextInt(32) * 8), length);
                claims.put(
                        prefix,
                        new Claim(
                                prefix,
                                1 + random.nextInt(3),
                                length == 32 && random.nextInt(4) == 0));
            }
            List<HostPort> endpoints = List.of(HostPort.parse("192.0.2." + i, 51820));
            NodeContent content =
                    new NodeContent(
                                    1,
                                    1,
                                    "n" + i,
                                    new PublicKey(new byte[32]),
                                    endpoints,
                                    51821,
                                    List.copyOf(claims.values()),
                                    List.of(1))
                            .withTrusted(trusted());
            NodeRecord record =
                    NodeRecord.sign(content, Identity.generate(random), TestNodes.CLUSTER);
            MemberState[] states = MemberState.values();
            all.add(
                    member(
                            record,
                            all.isEmpty()
                                    ? MemberState.ALIVE
                                    : states[random.nextInt(states.length)]));
        }
        return all;
    }

    private MemberState listedState() {
        return List.of(MemberState.ALIVE, MemberState.SUSPECT, MemberState.DEAD)
                .get(random.nextInt(3));
    }

    private List<IpPrefix> trusted() {
        return random.nextBoolean() ? List.of(LAN) : List.of();
    }

    private LocalState local() {
        return LocalState.NONE.withVxlan(trusted(), Map.of()).withLinkMtu(1420);
    }

    private PathSnapshot paths(List<Member> all) {
        Map<NodeId, PathSnapshot.Path> paths = new HashMap<>();
        for (Member member : all) {
            IpAddress own = member.record().content().endpoints().getFirst().address();
            int mtu = 1200 + random.nextInt(300);
            SelectedPath selected =
                    switch (random.nextInt(4)) {
                        case 0 -> new SelectedPath.Direct(List.of(), mtu);
                        case 1 ->
                                new SelectedPath.Relayed(
                                        Endpoint.of(own, 1), all.getFirst().id(), mtu);
                        default -> new SelectedPath.Vxlan(List.of(), mtu, own);
                    };
            IpAddress verified =
                    Arrays.asList(own, own, IpAddress.parse("198.51.100.1"), null)
                            .get(random.nextInt(4));
            paths.put(
                    member.id(),
                    new PathSnapshot.Path(
                            selected,
                            null,
                            verified,
                            false,
                            false,
                            Set.of(),
                            NewSession.IF_NEEDED,
                            TunnelHealth.PRESUMED,
                            null));
        }
        return new PathSnapshot(paths, List.of(), null, Set.of());
    }

    private static Member member(NodeRecord record, MemberState state) {
        return TestMaps.member(record, state);
    }
}
