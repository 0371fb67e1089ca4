// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.machine.kernel.HostNetwork;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.PathSnapshot;
import warren.paths.PeerEndpoints;
import warren.paths.SelectedPath;
import warren.paths.Topologies;
import warren.paths.TunnelMtu;
import warren.wireguard.X25519;

/// Three nodes probe each other. `a` reaches `relay` directly and `b` only through it.
class KeyChangeTest {
    private static final int PORT = 51820;

    private final MemoryNetwork network = new MemoryNetwork(1);
    private final List<Node> nodes = new ArrayList<>();
    private final Random random = new Random(1);
    @TempDir private Path directory;
    private Node a;
    private Node b;
    private Node relay;

    private final class Node {
        final MemoryHost host = network.add();
        final NodeId id = new NodeId(0, nodes.size() + 1);
        final Endpoint endpoint = Endpoint.of(host.address(), PORT);
        final Path files = directory.resolve(id.toString());
        final PathLoop paths =
                new PathLoop(
                        host,
                        TestNodes.CLUSTER,
                        files,
                        500,
                        new AgentSocket(host, host.address(), _ -> null),
                        new NoWebSockets(),
                        new KeyNotices(Identity.generate(random), random, _ -> {}, () -> {}),
                        new SignsOfLife(_ -> {}, _ -> {}),
                        () -> {});
        final Map<NodeId, Endpoint> chosen = new HashMap<>();
        PublicKey key;

        /// What each peer has exchanged with this node under its current key.
        long bytes;

        Node() throws IOException {
            var _ = host.tunnel().ensure();
            changeKey();
            paths.start();
            nodes.add(this);
        }

        void changeKey() throws IOException {
            byte[] drawn = new byte[32];
            random.nextBytes(drawn);
            PrivateKey secret = new PrivateKey(drawn);
            key = new X25519().publicKey(secret);
            bytes = 0;
            host.tunnel()
                    .apply(InterfaceConfig.unchanged().withListenPort(PORT).withPrivateKey(secret));
        }

        void reconcile() throws IOException {
            List<PeerEndpoints> members = new ArrayList<>();
            List<PeerState> states = new ArrayList<>();
            for (Node peer : nodes) {
                if (peer != this) {
                    IpAddress vxlan = this == a && peer == relay ? relay.host.address() : null;
                    members.add(
                            new PeerEndpoints(
                                    peer.id,
                                    true,
                                    List.of(peer.endpoint),
                                    List.of(),
                                    vxlan,
                                    peer.paths.snapshot().relays(),
                                    false));
                    states.add(state(peer));
                }
            }
            paths.setTopology(
                    Topologies.of(
                            TestNodes.CLUSTER,
                            id,
                            new HostNetwork(host.kernel().snapshot()),
                            List.of(),
                            members));
            paths.observe(new InterfaceState(host.tunnel().state().privateKey(), PORT, 0, states));
        }

        PeerState state(Node peer) {
            PathSnapshot.Path path = paths.snapshot().paths().get(peer.id);
            if (path != null && path.switchTo() != null) {
                chosen.put(peer.id, path.switchTo());
            }
            Endpoint at = chosen.getOrDefault(peer.id, peer.endpoint);
            boolean works = this == relay || at.address().equals(relay.host.address());
            return new PeerState(
                    peer.key,
                    PresharedKey.none(),
                    at,
                    works ? host.instant() : null,
                    works ? peer.bytes : 0,
                    peer.bytes,
                    0,
                    Topologies.allowedIps(TestNodes.CLUSTER, peer.id));
        }
    }

    @BeforeEach
    void findPaths() throws IOException {
        a = new Node();
        b = new Node();
        relay = new Node();
        network.narrow(1400);
        connect();
        pass(30);
    }

    private void connect() {
        network.connect((from, to) -> from == relay.host || to == relay.host);
    }

    private void pass(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            for (Node node : nodes) {
                node.reconcile();
            }
            nodes.forEach(node -> node.bytes += 10_000);
            network.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void ownKeyChangeKeepsPathMtuAndRelay() throws IOException {
        assertKeptAfterKeyChange(List.of(a));
    }

    @Test
    void peerKeyChangeKeepsPathMtuAndRelay() throws IOException {
        assertKeptAfterKeyChange(List.of(b, relay));
    }

    @Test
    void simultaneousKeyChangesKeepPathMtuAndRelay() throws IOException {
        assertKeptAfterKeyChange(nodes);
    }

    private void assertKeptAfterKeyChange(List<Node> changing) throws IOException {
        PathSnapshot before = a.paths.snapshot();
        assertEquals(relay.id, Topologies.relay(before, b.id));

        network.connect((_, _) -> false); // so that lost state cannot be rediscovered
        for (Node node : changing) {
            node.changeKey();
        }
        pass(1);
        assertEquals(before, a.paths.snapshot());
        assertEquals(
                TunnelMtu.over(1400),
                assertInstanceOf(SelectedPath.Vxlan.class, before.paths().get(relay.id).selected())
                        .mtu());
        String listed = Files.readString(relay.files.resolve("members"));
        for (Node node : List.of(a, b)) {
            assertTrue(
                    listed.contains(node.key.toBase64()) && listed.contains(" " + node.endpoint),
                    listed);
        }

        connect();
        network.narrow(1380);
        pass(30);
        assertEquals(
                TunnelMtu.over(1380),
                a.paths.snapshot().paths().get(relay.id).selected().mtu(),
                "probes work with the new keys");
        assertEquals(relay.id, Topologies.relay(a.paths.snapshot(), b.id));
    }
}
