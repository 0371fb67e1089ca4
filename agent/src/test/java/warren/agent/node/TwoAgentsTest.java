// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.Eventually;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.membership.join.Dialers;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.ClusterSecret;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.NodeRequest;
import warren.control.NodeStatus;
import warren.control.RefusedException;
import warren.control.Status;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Running;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;
import warren.net.PublicKey;

/// Two agents, each a process in its own namespace and with one container.
///
/// ```
///   ca 10.100.0.2 ── alpha 10.9.0.1 ─┐
///   cb 10.100.0.3 ── beta  10.9.0.2 ─┼─ lan
///                 outsider 10.9.0.3 ─┘  must not get in
/// ```
@Tag("root")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class TwoAgentsTest {
    @AutoClose private final Lan lan = new Lan();

    private WarrenNode alpha;
    private WarrenNode beta;
    private WarrenNode outsider;
    private ClusterId cluster;

    @BeforeAll
    void aClusterOfTwo() throws IOException {
        alpha = node("alpha", 1);
        beta = node("beta", 2);
        outsider = node("outsider", 3);
        alpha.machine().sh("ip netns add ca");
        beta.machine().sh("ip netns add cb");
        alpha.startAgent();
        beta.startAgent();
        alpha.control().init(new InitRequest("alpha", null, List.of(), false));
        String token = alpha.control().token().token();
        cluster = JoinToken.parse(token).cluster();
        beta.control().join(new JoinRequest(token, "beta", List.of(), false, null, null));
        attach();
        assertReachable();
    }

    /// Creates a node on a host where IPv6 was switched off.
    private WarrenNode node(String name, int host) {
        WarrenNode node = NodeMain.on(lan.machine(name, host));
        node.machine()
                .sh(
                        "sysctl -qw net.ipv6.conf.all.disable_ipv6=1"
                                + " net.ipv6.conf.default.disable_ipv6=1");
        return node;
    }

    private void attach() throws IOException {
        alpha.control().attach(new AttachRequest("ca", "/run/netns/ca", "10.100.0.2", null));
        beta.control().attach(new AttachRequest("cb", "/run/netns/cb", "10.100.0.3", null));
    }

    @Test
    void apiReportsTheDocumentedFields() throws IOException {
        Status status = alpha.control().status();
        assertEquals(Status.State.JOINED, status.state());
        assertEquals("10.100.0.0/16", status.network());
        assertEquals("userspace", status.node().tunnel());
        assertEquals(List.of("10.9.0.1:51820"), status.node().endpoints());
        assertEquals("10.100.0.2", status.containers().getFirst().address());
        Eventually.holds(
                "alpha sees beta directly",
                () -> {
                    var peer = alpha.control().peers().getFirst();
                    return "beta".equals(peer.name())
                            && "alive".equals(peer.state())
                            && "direct".equals(peer.path())
                            && "10.9.0.2:51820".equals(peer.endpoint())
                            && peer.mtu() == 1420
                            && peer.rxBytes() > 0
                            && peer.blocks().contains("10.100.0.3/32");
                });
    }

    @Test
    void noPingIsLostWhileAnAgentIsDown() throws IOException, InterruptedException {
        String command = "ip netns exec ca ping -q -i 0.1 -c 100 -W 5 10.100.0.3";
        Running ping =
                alpha.machine().start(alpha.machine().file("/run/ping.log"), command.split(" "));
        beta.stopAgent("TERM");
        beta.startAgent();
        int exit = ping.nsenter().waitFor();
        String summary = ping.output();
        assertEquals(0, exit, summary);
        assertTrue(summary.contains("100 received"), summary);
    }

    @Test
    void restartsADeadTunnel() throws IOException {
        alpha.stopTunnel();
        assertReachable();
    }

    @Test
    void recoversAfterAllAgentsAndTunnelsStop() throws IOException {
        alpha.stopAgent("TERM");
        beta.stopAgent("TERM");
        alpha.stopTunnel();
        beta.stopTunnel();
        beta.startAgent();
        alpha.startAgent();
        assertReachable();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ip route flush proto 119       | ip route                | 10.100.0.3 dev wg0 proto 119 | routes or links
                    ip link set wg0 down           | ip -br link show wg0    | UP                           | routes or links
                    ip addr flush dev wg0          | ip addr show dev wg0    | inet 10.100                  | routes or links
                    nft flush ruleset              | nft list tables         | inet warren                  | the nftables ruleset
                    """)
    void restoresAndLogsRemovedKernelState(String fault, String query, String answer, String logged)
            throws IOException {
        int before = alpha.log().length();
        alpha.machine().sh(fault);
        Eventually.holds(answer + " is back", () -> alpha.machine().sh(query).contains(answer));
        Eventually.holds(
                "the log says so",
                () -> alpha.log().substring(before).contains("changed " + logged));
        assertReachable();
    }

    /// Alpha's machine restarts and has forgotten the dispute, like a node that joins during it. So
    /// only the handshake decides who owns the key.
    @Test
    void stolenPublicKeyDoesNotCutOffItsOwnerAfterAPeerRestart() throws IOException {
        JoinToken token = JoinToken.parse(alpha.control().token().token());
        Identity impostor = joinWithTheKeyOf(beta, token);
        Eventually.holds(
                "alpha names the impostor",
                () ->
                        alpha.control()
                                .status()
                                .problems()
                                .toString()
                                .contains("WireGuard key of beta"));
        alpha.stopAgent("TERM");
        alpha.stopTunnel();
        boolean _ = Files.deleteIfExists(alpha.machine().file("/var/lib/warren/key-owners"));
        alpha.startAgent();
        assertReachable();
        alpha.control().evict(new NodeRequest(impostor.id().toString()));
        Eventually.holds("the impostor is gone", () -> alpha.control().peers().size() == 1);
    }

    /// Joins as a node with a smaller id than the victim's, so that it comes first in every list.
    private Identity joinWithTheKeyOf(WarrenNode victim, JoinToken token) throws IOException {
        NodeStatus status = victim.control().status().node();
        NodeId id = NodeId.parse(status.id());
        Random random = new Random(5);
        Identity impostor = Identity.generate(random);
        while (impostor.id().compareTo(id) > 0) {
            impostor = Identity.generate(random);
        }
        NodeContent content =
                new NodeContent(
                        1,
                        1,
                        "impostor",
                        PublicKey.ofBase64(status.publicKey()),
                        List.of(HostPort.parse("10.9.0.3", 51820)),
                        51821,
                        List.of(),
                        List.of(token.secret().tag()));
        NodeRecord record = NodeRecord.sign(content, impostor, token.cluster());
        JoinDialer dialer =
                Dialers.of(
                        new LinuxHost(new FakeTunnel()), token.cluster(), token.secret(), impostor);
        try (NetworkNamespace outside = NetworkNamespace.open(outsider.machine().network())) {
            JoinDialer.Welcome _ =
                    outside.run(() -> dialer.join(JoinAddress.tcp(token.seeds()), _ -> record));
        }
        return impostor;
    }

    @Test
    void wrongSecretGetsOneErrorAndLearnsNothing() throws IOException {
        outsider.startAgent();
        JoinToken right = JoinToken.parse(alpha.control().token().token());
        ClusterSecret wrong = ClusterSecret.random(new Random(1));
        String token = new JoinToken(right.cluster(), wrong, right.seeds()).encode();
        RefusedException e =
                assertThrows(
                        RefusedException.class,
                        () ->
                                outsider.control()
                                        .join(
                                                new JoinRequest(
                                                        token, "x", List.of(), false, null, null)));
        String message = String.valueOf(e.getMessage());
        assertTrue(message.startsWith("cannot join: "), message);
        assertTrue(message.lines().count() == 1, message);
        assertEquals(Status.State.UNINITIALISED, outsider.control().status().state());
        Eventually.holds(
                "no tunnel is left", () -> !outsider.machine().sh("ip -o link").contains(" wg0"));
        assertEquals(1, alpha.control().peers().size());
        outsider.stopAgent("TERM");
    }

    @Test
    void containersNeitherReachNorForgeNodeAddresses() throws IOException {
        String theirs = beta.control().status().node().address();
        String ours = alpha.control().status().node().address();
        assertFalse(alpha.reaches("ca", theirs));
        assertFalse(alpha.reaches("ca", ours));
        assertTrue(alpha.reaches("ca", "fe80::1%eth0"));
        alpha.machine().sh("ping -q -c 1 -W 5 " + theirs);
        alpha.machine().sh("ping -q -c 1 -W 5 " + ours);
        alpha.machine().sh("ip -n ca addr add 10.100.0.77/32 dev eth0");
        String forged = "ping -I 10.100.0.77 -c 1 -W 1 10.100.0.3";
        assertNotEquals(0, alpha.inContainer("ca", forged.split(" ")).exit());
        alpha.machine().sh("ip -n ca addr del 10.100.0.77/32 dev eth0");
    }

    @Test
    void vanishedContainerReleasesItsAddress() throws IOException {
        alpha.machine().sh("ip netns add cx");
        String first;
        try {
            first =
                    alpha.control()
                            .attach(new AttachRequest("cx", "/run/netns/cx", null, null))
                            .address();
            alpha.awaitPing("cx", "10.100.0.3");
            assertThrows(
                    RefusedException.class,
                    () ->
                            alpha.control()
                                    .attach(new AttachRequest("cy", "/run/netns/cx", null, null)));
        } finally {
            alpha.machine().sh("ip netns del cx");
        }
        Eventually.holds(
                first + " is free",
                () ->
                        alpha.control().status().containers().stream()
                                .noneMatch(container -> container.name().equals("cx")));
        alpha.control().detach(new DetachRequest("cx"));
    }

    @Test
    void aContainerWithANetworkOfItsOwnKeepsItsDefaultRoute() throws IOException {
        alpha.machine().sh("ip netns add cx");
        try {
            String[] own = {
                "link add eth0 type veth peer name far",
                "link set eth0 up",
                "link set far up",
                "addr add 198.51.100.2/24 dev eth0",
                "route add default via 198.51.100.1"
            };
            for (String command : own) {
                alpha.machine().sh("ip -n cx " + command);
            }
            AttachRequest taken = new AttachRequest("cy", "/run/netns/cx", null, null);
            RefusedException e =
                    assertThrows(RefusedException.class, () -> alpha.control().attach(taken));
            assertTrue(String.valueOf(e.getMessage()).contains("--ifname"), e.getMessage());
            alpha.control().attach(new AttachRequest("cy", "/run/netns/cx", null, "eth1"));
            alpha.awaitPing("cx", "10.100.0.3");
            alpha.awaitPing("cx", ipv6("10.100.0.3"));
            String routes = alpha.machine().sh("ip -n cx route");
            assertTrue(routes.contains("default via 198.51.100.1 dev eth0"), routes);
            assertTrue(routes.contains("10.100.0.0/16 via 169.254.1.1 dev eth1"), routes);
            assertEquals(1, routes.lines().filter(line -> line.startsWith("default")).count());
            assertTrue(alpha.control().detach(new DetachRequest("cy")).attached());
        } finally {
            alpha.machine().sh("ip netns del cx");
        }
    }

    @Test
    void aSecondAgentIsRefused() throws IOException {
        Command.Result second = alpha.warren("agent");
        assertNotEquals(0, second.exit());
        assertTrue(second.err().contains("another agent runs on this node"), second::toString);
    }

    private void assertReachable() {
        alpha.awaitPing("ca", "10.100.0.3");
        beta.awaitPing("cb", "10.100.0.2");
        alpha.awaitPing("ca", ipv6("10.100.0.3"));
    }

    /// The IPv6 address of the container with this IPv4 address.
    private String ipv6(String address) {
        return NodeAddress.container(cluster, IpAddress.parse(address)).toString();
    }
}
