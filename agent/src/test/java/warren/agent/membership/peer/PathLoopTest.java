// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.machine.host.ProbeSocket;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.PeerConfig;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.Topologies;
import warren.tunnel.relay.RelayOptions;
import warren.wireguard.X25519;

/// Which probes a node answers. The test acts as its peer.
class PathLoopTest {
    private static final int PORT = 51820;
    private static final PrivateKey OWN = key(1);
    private static final PrivateKey PEER = key(2);
    private static final NodeId PEER_ID = new NodeId(0, 2);

    private final MemoryNetwork network = new MemoryNetwork(1);
    private final MemoryHost node = network.add();
    private final MemoryHost peer = network.add();
    private final Endpoint there = Endpoint.of(node.address(), PORT);
    private final List<byte[]> answers = new ArrayList<>();
    private final ProbeKey key =
            Objects.requireNonNull(ProbeKey.derive(PEER, publicKey(PEER), publicKey(OWN)));
    @TempDir private Path directory;
    private ProbeSocket socket;
    private PathLoop paths;

    private static PrivateKey key(int seed) {
        byte[] bytes = new byte[32];
        bytes[1] = (byte) seed;
        return new PrivateKey(bytes);
    }

    private static PublicKey publicKey(PrivateKey key) {
        return new X25519().publicKey(key);
    }

    @BeforeEach
    void start() throws IOException {
        socket = peer.openProbes(this::receive);
        InterfaceConfig device = InterfaceConfig.unchanged().withListenPort(PORT);
        var _ = peer.tunnel().ensure();
        peer.tunnel().apply(device);
        var _ = node.tunnel().ensure();
        PeerConfig known =
                PeerConfig.of(publicKey(PEER))
                        .withEndpoint(Endpoint.of(peer.address(), PORT))
                        .withAllowedIps(Topologies.allowedIps(TestNodes.CLUSTER, PEER_ID));
        node.tunnel().apply(device.withPrivateKey(OWN).withPeers(List.of(known)));
        paths =
                new PathLoop(
                        node,
                        TestNodes.CLUSTER,
                        directory,
                        500,
                        new AgentSocket(node, node.address(), _ -> null),
                        new NoWebSockets(),
                        new KeyNotices(
                                Identity.generate(node.random()), node.random(), _ -> {}, () -> {}),
                        new SignsOfLife(_ -> {}, _ -> {}),
                        () -> {});
        paths.start();
        paths.setTopology(
                Topologies.of(
                        TestNodes.CLUSTER,
                        new NodeId(0, 1),
                        new HostNetwork(node.kernel().snapshot()),
                        List.of(),
                        List.of(Topologies.member(PEER_ID, List.of(), List.of()))));
        paths.observe(node.tunnel().state());
        network.pass(Duration.ofSeconds(1));
    }

    /// Ignores the node's own search for a path.
    private void receive(Endpoint from, byte[] datagram) {
        if (from.port() != PORT || Probe.open(datagram, key).seen() != null) {
            answers.add(datagram);
        }
    }

    private int answersTo(byte[] datagram) {
        int before = answers.size();
        socket.send(there, datagram);
        network.pass(Duration.ofSeconds(1));
        return answers.size() - before;
    }

    @Test
    void answersAProbeOnceWithoutAmplification() {
        byte[] request = new Probe(Probe.LENGTH, 7, null).seal(key);
        assertEquals(1, answersTo(request));
        assertEquals(request.length, answers.getFirst().length);
        Endpoint own = Endpoint.of(peer.address(), PORT);
        assertEquals(new Probe(request.length, 7, own), Probe.open(answers.getFirst(), key));
        assertEquals(0, answersTo(request));
        assertEquals(1, answersTo(new Probe(1400, 8, null).seal(key)));
    }

    @Test
    void aPeerThatTheTunnelNoLongerHasIsNotAnswered() throws IOException {
        node.tunnel()
                .apply(InterfaceConfig.unchanged().withPeer(PeerConfig.removal(publicKey(PEER))));
        paths.observe(node.tunnel().state());

        assertEquals(0, answersTo(new Probe(Probe.LENGTH, 7, null).seal(key)));
    }

    @Test
    void nothingElseIsAnswered() {
        PrivateKey stranger = key(3);
        ProbeKey other =
                Objects.requireNonNull(
                        ProbeKey.derive(stranger, publicKey(stranger), publicKey(OWN)));
        assertEquals(0, answersTo(new Probe(100, 7, null).seal(other)));
        assertEquals(0, answersTo(new Probe(100, 7, there).seal(key)));
        assertEquals(0, answersTo(new byte[0]));
        assertEquals(1, answersTo(new Probe(100, 7, null).seal(key)));
        assertEquals(0, answersTo(answers.getFirst())); // its own answer, sent back
    }

    /// An attacker may replay a member's probe from elsewhere, or spoof its source.
    @Test
    void theRelayListsOnlyVerifiedEndpoints() throws IOException {
        Endpoint relay = Endpoint.of(node.address(), RelayOptions.PORT);
        byte[] request = new Probe(Probe.LENGTH, 7, null).seal(key);
        MemoryHost stranger = network.add();
        List<byte[]> heard = new ArrayList<>();
        ProbeSocket elsewhere = stranger.openProbes((_, datagram) -> heard.add(datagram));
        var _ = stranger.tunnel().ensure();
        stranger.tunnel().apply(InterfaceConfig.unchanged().withListenPort(PORT));
        elsewhere.send(relay, request);
        network.pass(Duration.ofSeconds(1));
        assertEquals(1, heard.size());
        elsewhere.send(relay, heard.getFirst());
        socket.send(relay, new Probe(Probe.LENGTH, 0, relay).seal(key)); // to no probe
        network.pass(Duration.ofSeconds(1));
        assertFalse(Files.exists(directory.resolve("members")));

        request = new Probe(Probe.LENGTH, 8, null).seal(key);
        socket.send(relay, request);
        network.pass(Duration.ofSeconds(1));
        Probe asked = Objects.requireNonNull(Probe.open(answers.getFirst(), key));
        assertNull(asked.seen());
        socket.send(relay, new Probe(Probe.LENGTH, asked.counter(), relay).seal(key));
        network.pass(Duration.ofSeconds(1));
        List<String> members = Files.readAllLines(directory.resolve("members"));
        assertEquals(
                publicKey(PEER).toBase64() + " " + peer.address() + ":" + PORT, members.get(1));
        request = new Probe(Probe.LENGTH, 9, null).seal(key); // its relay runs now
        socket.send(relay, request);
        network.pass(Duration.ofSeconds(1));
        Probe answer = Objects.requireNonNull(Probe.open(answers.getLast(), key));
        assertEquals(new Probe(Probe.LENGTH, 9, Endpoint.of(peer.address(), PORT)), answer);
    }
}
