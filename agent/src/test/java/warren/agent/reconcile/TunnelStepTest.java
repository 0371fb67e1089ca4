// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.machine.tunnel.MigratingTunnel;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.TunnelKeys;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.linux.route.Link;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.Contact;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;
import warren.wireguard.X25519;

class TunnelStepTest {
    private static final ClusterId CLUSTER = new ClusterId(0x1122334455L);
    private static final ClusterDescriptor DESCRIPTOR =
            new ClusterDescriptor(CLUSTER, "c", OverlayNetwork.DEFAULT, 1);

    private final Random random = new Random(11);
    private final FakeKernel kernel = new FakeKernel();
    private final FakeTunnel tunnel = new FakeTunnel();
    private final Identity identity = Identity.generate(random);
    private final ClusterSecret secret = ClusterSecret.random(random);
    private NodeFiles files;
    private KeyOwners owners;
    private TunnelStep step;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        files = new NodeFiles(StateDirectory.open(directory));
        restart();
    }

    private void restart() throws IOException {
        restart(tunnel);
    }

    private void restart(Tunnel device) throws IOException {
        owners = new KeyOwners(files);
        step =
                new TunnelStep(
                        device,
                        kernel,
                        new NodeId(0, 1),
                        new PrivateKey(key(1)),
                        51820,
                        new TunnelKeys(identity, () -> List.of(secret)),
                        owners);
    }

    @Test
    void reportsAndKeepsAForeignInterface() {
        kernel.addLink("wg0", "wireguard", 1420, null);
        IOException e = assertThrows(IOException.class, () -> step.ensure(kernel.snapshot()));
        assertTrue(
                String.valueOf(e.getMessage()).contains("wg0 already exists and is not Warren's"));
        assertEquals(0, kernel.changes());
        assertThrows(IOException.class, tunnel::state, "no device was started");
    }

    @Test
    void anotherDeviceOfThatNameIsLeftAlone() throws IOException {
        kernel.addLink("wg0", "tun", 1420, null);
        runDevice(key(2));
        assertThrows(IOException.class, () -> step.ensure(kernel.snapshot()));
        assertEquals(0, kernel.changes());
    }

    @Test
    void adoptsAnUnmarkedDeviceWithOurKey() throws IOException {
        kernel.addLink("wg0", "tun", 1420, null);
        runDevice(key(1));
        step.ensure(kernel.snapshot());
        Link link = kernel.snapshot().link("wg0");
        assertTrue(link != null && Snapshot.isOurs(link), Kernel.ALIAS);
    }

    @Test
    void removesOnlyTheFormerTunnel() throws IOException {
        kernel.addLink("wg0", "tun", 1420, Kernel.ALIAS);
        kernel.addLink("other0", "tun", 1420, Kernel.ALIAS);
        kernel.addLink("wrc1", "veth", 1420, Kernel.ALIAS);
        kernel.addLink("vpn0", "tun", 1420, null);
        tunnel.use("other0");
        step.ensure(kernel.snapshot());
        assertEquals(
                List.of("other0", "wrc1", "vpn0"),
                kernel.snapshot().links().stream().map(Link::name).toList());
    }

    @Test
    void anImpostorCannotTakeAKey() {
        Member owner = member(key(7));
        for (int i = 0; i < 8; i++) {
            Member impostor = member(key(7));
            assertEquals(1, desiredPeers(owner).size());
            List<DesiredPeer> both = desiredPeers(impostor, owner);
            assertEquals(desiredPeers(owner).getFirst().allowedIps(), both.getFirst().allowedIps());
            assertEquals(1, both.size());
            assertFalse(
                    desiredPeers(impostor).isEmpty(), "whose key it is once nobody else says so");
        }
    }

    /// The impostor comes first wherever order decides anything.
    @Test
    void aHandshakeSettlesADisputePermanently() throws IOException {
        Member owner = member(key(7));
        Member impostor = member(key(7));
        tunnel.ensure();
        assertTrue(pass(0, impostor, owner).contains(IpPrefix.of(impostor.address())));
        assertTrue(step.isUndecided());
        assertTrue(
                owners.problems()
                        .getFirst()
                        .line()
                        .contains("no handshake has identified its owner yet"));
        long second = KeyOwners.TURN_NANOS;
        assertTrue(pass(second, impostor, owner).contains(IpPrefix.of(owner.address())));

        Endpoint from = Endpoint.of(IpAddress.parse("192.0.2.7"), 51820);
        tunnel.roam(new PublicKey(key(7)), from, Instant.now());
        pass(second + 1, impostor, owner);
        assertTrue(pass(9 * second, impostor, owner).contains(IpPrefix.of(owner.address())));
        assertFalse(step.isUndecided());
        String problem = owners.problems().getFirst().line();
        assertTrue(problem.endsWith("`warren evict " + impostor.id() + "`"), problem);

        tunnel.remove(); // the machine reboots
        tunnel.ensure();
        restart();
        assertTrue(pass(0, impostor, owner).contains(IpPrefix.of(owner.address())));
    }

    /// Only what is disputed is saved, and this was not yet.
    @Test
    void anIdlePeerKeepsItsKeyAcrossARestart() throws IOException {
        Member owner = member(key(7));
        tunnel.ensure();
        pass(0, owner);
        Endpoint from = Endpoint.of(IpAddress.parse("192.0.2.7"), 51820);
        tunnel.roam(new PublicKey(key(7)), from, Instant.now().minusSeconds(900));
        kernel.addLink("wg0", "tun", 1420, Kernel.ALIAS);
        restart();
        step.ensure(kernel.snapshot());
        for (int turn = 0; turn < 4; turn++) {
            List<IpPrefix> allowed = pass(turn * KeyOwners.TURN_NANOS, member(key(7)), owner);
            assertTrue(allowed.contains(IpPrefix.of(owner.address())), "turn " + turn);
        }
    }

    @Test
    void theOwnersHandshakeDoesNotVerifyAnImpostor() throws IOException {
        Member owner = member(key(7));
        Member impostor = member(key(7));
        tunnel.ensure();
        pass(0, owner);
        Endpoint from = Endpoint.of(IpAddress.parse("192.0.2.7"), 51820);
        tunnel.roam(new PublicKey(key(7)), from, Instant.now());
        restart(); // the key was never disputed, so nothing was saved
        pass(0, impostor, owner);
        pass(1, impostor, owner);
        assertTrue(step.isUndecided());
        assertNull(tunnel.state().peers().getFirst().lastHandshake());
    }

    @Test
    void rejectsAndReportsAMemberWithThisNodesKey() throws IOException {
        Member impostor = member(new X25519().publicKey(new PrivateKey(key(1))));
        assertEquals(List.of(), desiredPeers(impostor));
        String problem = owners.problems().getFirst().line();
        assertTrue(problem.contains("announces the WireGuard key of this node"), problem);
    }

    @Test
    void aReplacementKeepsItsKeepalivesUntilItsLinkIsUp() throws IOException {
        Member peer = member(key(7));
        kernel.addLink("wg0", "tun", 1420, Kernel.ALIAS);
        tunnel.ensure();
        pass(0, peer);
        tunnel.roam(
                new PublicKey(key(7)),
                Endpoint.of(IpAddress.parse("192.0.2.7"), 51820),
                Instant.now());
        restart(new MigratingTunnel(new FakeTunnel(), tunnel));
        step.ensure(kernel.snapshot());
        assertEquals(25, desiredPeers(peer).getFirst().persistentKeepalive());
        step.ensure(kernel.snapshot());
        assertEquals(0, desiredPeers(peer).getFirst().persistentKeepalive());
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, 25", "SUSPECT, 25", "DEAD, 0", "FORGOTTEN, 0"})
    void aNodeBehindNatSendsNoKeepalivesToAVanishedPeer(MemberState state, int seconds) {
        Member alive = member(key(7));
        Member peer = new Member(alive.record(), alive.address(), state, 0);
        var throughNat =
                new PathSnapshot.Path(
                        new SelectedPath.Direct(List.of(), 1420),
                        null,
                        null,
                        true,
                        false,
                        Set.of(),
                        NewSession.IF_NEEDED,
                        TunnelHealth.PRESUMED,
                        null);
        PathSnapshot paths =
                new PathSnapshot(Map.of(peer.id(), throughNat), List.of(), null, Set.of());
        NetworkMap map = NetworkMap.of(DESCRIPTOR, map(peer).view(), paths, LocalState.NONE);

        DesiredPeer desired =
                step.desiredPeers(map, _ -> Contact.NONE, Instant.now(), 0).getFirst();

        assertEquals(seconds, desired.persistentKeepalive());
    }

    /// The allowed IPs of the one peer there is after a pass.
    private List<IpPrefix> pass(long nowNanos, Member... members) throws IOException {
        step.apply(map(members), _ -> Contact.NONE, tunnel.state(), Instant.now(), nowNanos);
        assertEquals(1, tunnel.state().peers().size());
        return tunnel.state().peers().getFirst().allowedIps();
    }

    private List<DesiredPeer> desiredPeers(Member... members) {
        return step.desiredPeers(map(members), _ -> Contact.NONE, Instant.now(), 0);
    }

    private NetworkMap map(Member... members) {
        MembersView view =
                new MembersView(record(identity, new PublicKey(key(1))), List.of(members));
        return NetworkMap.of(DESCRIPTOR, view, PathSnapshot.NONE, LocalState.NONE);
    }

    private void runDevice(byte[] privateKey) throws IOException {
        assertEquals(FakeTunnel.Found.STARTED, tunnel.ensure());
        tunnel.apply(InterfaceConfig.unchanged().withPrivateKey(new PrivateKey(privateKey)));
    }

    private Member member(byte[] wireguardKey) {
        return member(new PublicKey(wireguardKey));
    }

    private Member member(PublicKey wireguardKey) {
        NodeRecord record = record(Identity.generate(random), wireguardKey);
        return new Member(record, NodeAddress.of(CLUSTER, record.id()), MemberState.ALIVE, 0);
    }

    private static NodeRecord record(Identity identity, PublicKey wireguardKey) {
        NodeContent content =
                new NodeContent(1, 1, "n", wireguardKey, List.of(), 51821, List.of(), List.of(1));
        return NodeRecord.sign(content, identity, CLUSTER);
    }

    private static byte[] key(int seed) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) seed);
        return bytes;
    }
}
