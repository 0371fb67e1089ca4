// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.kernel.Change;
import warren.cluster.node.FastCurves;
import warren.control.DetachRequest;
import warren.control.Explanation;
import warren.control.LeaveRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.Status;
import warren.control.TrustRequest;
import warren.control.WhyRequest;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;

/// Whole agents on machines in memory and on virtual time. Tests everything from the API to the
/// state of the kernel, except the kernel itself, the tunnel's process and real sockets.
@ExtendWith(FastCurves.class)
@Tag("scalable")
class AgentsTest {
    /// Must be even. `./dev soak large` uses a hundred.
    private static final int SIZE = Integer.getInteger("warren.agents", 16);

    private static final long SEED = 7;
    private static final String LAN = "192.168.0.0/16";

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;

    @BeforeEach
    void start() {
        agents = new Agents(directory, SEED);
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void membersLearnedByGossipAreSavedWithinSeconds() throws IOException {
        Agents.Agent a = agents.init("a");
        agents.join("c", agents.join("b", a));
        agents.pass(Duration.ofSeconds(10));
        assertEquals(2, a.saved().others().size());
    }

    @Test
    void aNodeRunsWhileAnotherProgramHasItsJoinPort() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        b.host().takeJoinPort(true);
        b.restart();
        agents.pass(Duration.ofSeconds(10));
        assertEquals("alive", a.peers().getFirst().state());
        assertTrue(b.status().problems().getFirst().contains("TCP 51821"));
        b.host().takeJoinPort(false);
        agents.pass(Duration.ofSeconds(5));
        assertEquals(List.of(), b.status().problems());
    }

    @Test
    void configuresKernelAndTunnelForTwoNodesWithContainers() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(10));
        a.attach();
        b.attach();
        agents.pass(Duration.ofSeconds(10));
        assertEquals(
                """
                link eth0 mtu 1500 up
                link wg0 mtu 1420 up alias warren
                link wrca978112ca mtu 1420 up alias warren
                addr 192.168.0.2/16 dev eth0
                addr a/128 dev wg0
                addr a.host/32 dev wg0
                addr a.host6/128 dev wg0
                addr 169.254.1.1/32 dev wrca978112ca
                addr fe80::1/64 dev wrca978112ca
                sysctl IPV4_DROP_UNICAST_IN_L2_MULTICAST wg0 = 1
                sysctl IPV4_DROP_UNICAST_IN_L2_MULTICAST wrca978112ca = 1
                sysctl IPV4_FORWARDING eth0 = 1
                sysctl IPV4_FORWARDING wg0 = 1
                sysctl IPV4_FORWARDING wrca978112ca = 1
                sysctl IPV4_RP_FILTER wg0 = 2
                sysctl IPV4_RP_FILTER wrca978112ca = 1
                sysctl IPV4_SRC_VALID_MARK wg0 = 1
                sysctl IPV4_SRC_VALID_MARK wrca978112ca = 1
                sysctl IPV4_TAG all = 22326
                sysctl IPV4_TAG eth0 = 22354
                sysctl IPV6_ACCEPT_RA eth0 = 2
                sysctl IPV6_ACCEPT_RA wrca978112ca = 0
                sysctl IPV6_FORWARDING all = 2
                sysctl IPV6_FORWARDING wg0 = 1
                sysctl IPV6_FORWARDING wrca978112ca = 1
                route 192.168.0.0/16 dev eth0 proto 2 metric 0
                route NODES dev wg0 src a proto 119 metric 1024
                route unreachable NODES proto 119 metric 1000000
                route unreachable 10.100.0.0/16 proto 119 metric 1000000
                route unreachable CONTAINERS6 proto 119 metric 1000000
                route b.block dev wg0 src a.host proto 119 metric 1024
                route b.block6 dev wg0 src a.host6 proto 119 metric 1024
                route a.container/32 dev wrca978112ca src a.host proto 119 metric 1024
                route a.container6/128 dev wrca978112ca src a.host6 proto 119 metric 1024
                filter wrca978112ca may send as a.container, a.container6
                [Peer] b
                AllowedIPs = b.block, b.block6, b/128
                Endpoint = 192.168.0.3:51820
                """,
                a.text());
        assertEquals(List.of(), a.status().problems());
    }

    @Test
    void containersFindEachOtherByName() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(10));
        a.attach();
        b.attach();
        agents.pass(Duration.ofSeconds(3));
        assertEquals(b.container().toString(), a.resolve("b.warren.internal"));
        assertEquals(a.container().toString(), b.resolve("a.warren.internal"));
        b.daemon().call(Routes.DETACH, new DetachRequest("b"));
        agents.pass(Duration.ofSeconds(3));
        // Only the node has that name now.
        assertNotEquals(b.container().toString(), a.resolve("b.warren.internal"));
        assertTrue(a.resolve("b.warren.internal").startsWith("10.100."));
    }

    @Test
    void usesVxlanWhileBothNodesTrustTheirLan() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        a.attach();
        b.attach();
        agents.pass(Duration.ofSeconds(10));
        String before = a.text();
        a.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        b.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        agents.pass(Duration.ofSeconds(20));
        assertEquals(List.of("b"), a.status().unencrypted());
        assertEquals("wrvx", a.host().kernel().route(b.container()));
        assertTrue(a.text().contains("filter 192.168.0.3 may send as b.block unencrypted"));

        a.host().filter().refuse("nft fails");
        TrustRequest withdrawal = new TrustRequest(LAN, true);
        assertThrows(IOException.class, () -> a.daemon().call(Routes.CHANGE_TRUST, withdrawal));
        a.host().filter().refuse(null);
        a.daemon().call(Routes.CHANGE_TRUST, withdrawal);
        assertFalse(a.text().contains("unencrypted"), a.text());
        assertEquals("wg0", a.host().kernel().route(b.container()));
        agents.pass(Duration.ofSeconds(10));
        assertEquals(before.lines().sorted().toList(), a.text().lines().sorted().toList());
        assertEquals("wg0", b.host().kernel().route(a.container()));
    }

    @Test
    void aKernelThatCannotFilterVxlanUsesWireguard() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        a.attach();
        b.attach();
        a.host().filter().lack(NftFeature.FIB);
        a.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        b.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        agents.pass(Duration.ofSeconds(30));
        assertEquals("wg0", a.host().kernel().route(b.container()));
        assertEquals("wg0", b.host().kernel().route(a.container()));
        assertTrue(a.status().problems().toString().contains("CONFIG_NFT_FIB_INET"));
    }

    @Test
    void measuresPathMtuOnceThereIsTraffic() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        agents.pass(Duration.ofMinutes(1));
        agents.network().narrow(1400);
        agents.pass(Duration.ofMinutes(1));
        assertEquals(1420, a.peers().getFirst().mtu());
        a.host().tunnel().count(Objects.requireNonNull(b.host().tunnel().publicKey()), 0, 100_000);
        agents.pass(Duration.ofSeconds(10));
        assertEquals(1320, a.peers().getFirst().mtu());
        assertEquals(1420, b.peers().getFirst().mtu());

        Link link = Objects.requireNonNull(b.host().kernel().snapshot().link("eth0"));
        b.host().kernel().apply(new Change.SetLink(link.index(), LinkSettings.NONE.withMtu(1400)));
        agents.pass(Duration.ofSeconds(1));
        assertEquals(1320, b.peers().getFirst().mtu());
    }

    @Test
    void anIdlePathThatWasTooNarrowForIpv6IsMeasuredAgain() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        agents.pass(Duration.ofMinutes(1));
        agents.network().narrow(1280);
        a.host().tunnel().count(Objects.requireNonNull(b.host().tunnel().publicKey()), 0, 100_000);
        agents.pass(Duration.ofSeconds(30));
        assertEquals(1200, a.peers().getFirst().mtu());

        agents.network().narrow(1500);
        agents.pass(Duration.ofMinutes(2));
        assertEquals(1420, a.peers().getFirst().mtu());
    }

    /// The tunnel does not count the packets that bypass it.
    @Test
    void measuresPathMtuOverVxlan() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        a.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        b.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        agents.pass(Duration.ofSeconds(20));
        assertEquals("vxlan", a.peers().getFirst().path());
        agents.network().narrow(1400);
        agents.pass(Duration.ofSeconds(15));
        assertEquals(1320, a.peers().getFirst().mtu());
    }

    @Test
    void restoresRemovedRoutesAndChangesNothingElse() throws IOException {
        Agents.Agent a = agents.init("a");
        agents.join("b", a);
        a.attach();
        agents.pass(Duration.ofMinutes(1));
        String before = a.text();
        int changes = a.host().kernel().changes();
        agents.pass(Duration.ofMinutes(5));
        assertEquals(changes, a.host().kernel().changes());
        a.host().kernel().deleteOurRoutes();
        assertNotEquals(before, a.text());
        agents.pass(Duration.ofSeconds(1));
        assertEquals(before, a.text());
    }

    @Test
    void aNodeThatLeavesRemovesEverything() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        b.attach();
        agents.pass(Duration.ofSeconds(10));
        b.leave(new LeaveRequest(true));
        assertEquals(
                """
                link eth0 mtu 1500 up
                addr 192.168.0.3/16 dev eth0
                route 192.168.0.0/16 dev eth0 proto 2 metric 0
                """,
                b.text());
        assertEquals(List.of(), a.host().tunnel().state().peers());
        b.restart();
        assertEquals(Status.State.UNINITIALISED, b.status().state());
    }

    @Test
    void nodeWithClockSetBackRotatesItsKeyAndIsReachable() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        a.attach();
        b.attach();
        b.host().setClock(-Duration.ofDays(1).toSeconds());
        Object before = Objects.requireNonNull(b.host().tunnel().publicKey());
        b.restart();
        agents.pass(Duration.ofSeconds(10));
        assertNotEquals(before, b.host().tunnel().publicKey());
        assertEquals(List.of(), agents.unreachable());
        String problem = b.status().problems().getFirst();
        assertTrue(problem.startsWith("this machine's clock is 23 h 5"), problem);
    }

    @Test
    void rotationsRightAfterJoinsLeaveNoProblem() throws IOException {
        Agents.Agent a = agents.init("a");
        for (String name : List.of("b", "c", "d", "e")) {
            agents.join(name, a);
        }
        agents.pass(Duration.ofMinutes(2));
        for (int i = 1; i < 5; i++) {
            agents.join("f" + i, a);
            agents.all().get(i).daemon().call(Routes.ROTATE_SECRET);
            agents.pass(Duration.ofSeconds(20));
            for (Agents.Agent agent : agents.all()) {
                assertEquals(i + 1, agent.daemon().call(Routes.SECRET).epoch(), agent.name());
                assertEquals(List.of(), agent.status().problems(), agent.name());
            }
        }
    }

    @Test
    void evictedNodeReportsItOnce() throws IOException {
        Agents.Agent a = agents.init("a");
        agents.join("b", a);
        Agents.Agent out = agents.join("c", a);
        agents.pass(Duration.ofMinutes(2));
        a.daemon().call(Routes.EVICT, new NodeRequest("c"));
        agents.pass(Duration.ofMinutes(2));
        List<String> problems = out.status().problems();
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().startsWith("this node was evicted"), problems::toString);
        assertThrows(IOException.class, () -> out.daemon().call(Routes.ROTATE_SECRET));
    }

    @Test
    void mutualEvictionInAPartitionIsReportedAsASecretMismatch() throws IOException {
        Agents.Agent a = agents.init("a");
        for (String name : List.of("b", "c", "d", "e", "f")) {
            agents.join(name, a);
        }
        agents.pass(Duration.ofMinutes(2));
        agents.divide();
        agents.pass(Duration.ofSeconds(1));
        a.daemon().call(Routes.EVICT, new NodeRequest("d"));
        agents.all().get(3).daemon().call(Routes.EVICT, new NodeRequest("a"));
        agents.pass(Duration.ofMinutes(1));
        agents.unite();
        agents.pass(Duration.ofMinutes(3));
        for (Agents.Agent agent : agents.all()) {
            List<String> problems = agent.status().problems();
            assertTrue(
                    problems.getFirst().contains("have incompatible cluster secrets"), agent::name);
            assertFalse(problems.toString().contains("UDP"), problems::toString);
        }
        for (String other : List.of("b", "f")) {
            Explanation why = a.daemon().call(Routes.WHY, new WhyRequest(null, other));
            assertTrue(why.verdict().contains("have incompatible cluster secrets"), why::verdict);
        }
    }

    @Test
    void aLargeClusterJoinsSplitsRotatesEvictsAndRestarts() throws IOException {
        agents.init("n0");
        agents.joinTogether(SIZE - 1);
        for (Agents.Agent agent : agents.all().subList(0, SIZE - 10)) {
            agent.attach();
        }
        agents.settle();

        agents.divide();
        agents.pass(Duration.ofSeconds(6));
        for (Agents.Agent agent : agents.all().subList(SIZE - 10, SIZE)) {
            agent.attach();
        }
        assertTrue(agents.unreachable().size() >= SIZE * SIZE / 2);
        agents.unite();
        agents.settle();

        agents.any().daemon().call(Routes.ROTATE_SECRET);
        agents.pass(Duration.ofSeconds(2));
        agents.settle();
        for (Agents.Agent agent : agents.all()) {
            assertEquals(2, agent.daemon().call(Routes.SECRET).epoch(), agent.name());
        }

        Agents.Agent evicted = agents.all().removeLast();
        agents.any().daemon().call(Routes.EVICT, new NodeRequest(evicted.name()));
        agents.pass(Duration.ofSeconds(2));
        agents.settle();
        for (Agents.Agent agent : agents.all()) {
            assertEquals(SIZE - 2, agent.host().tunnel().state().peers().size(), agent.name());
        }

        List<Agents.Agent> some = agents.all().subList(0, 10);
        List<String> before = some.stream().map(Agents.Agent::rawText).toList();
        for (Agents.Agent agent : some) {
            agent.restart();
        }
        agents.pass(Duration.ofSeconds(1));
        assertEquals(before, some.stream().map(Agents.Agent::rawText).toList());
        agents.settle();
    }
}
