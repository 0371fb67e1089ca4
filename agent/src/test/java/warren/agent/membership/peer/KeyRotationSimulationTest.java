// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.membership.key.KeyRotation;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.KeyPublisher;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.cluster.store.PendingPeer;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;
import warren.paths.Contact;
import warren.wireguard.X25519;

/// A year of [KeyRotation] and [KeyNotices] with packet loss, partitions and crashes. There is no
/// gossip or join exchange to help. Two nodes are connected if each holds the key in the other's
/// key file. `RotationYearTest` runs fewer, whole agents.
@ExtendWith(FastCurves.class)
class KeyRotationSimulationTest {
    private static final int STEP_DAYS = 2;
    private static final PeerState RECEIVING =
            new PeerState(
                    new PublicKey(new byte[32]),
                    PresharedKey.none(),
                    null,
                    null,
                    1,
                    1,
                    0,
                    List.of());

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(~seed);
    private final MemoryNetwork network = new MemoryNetwork(seed);
    private final Map<Endpoint, Node> nodes = new LinkedHashMap<>();
    private final Queue<Runnable> inFlight = new ArrayDeque<>();
    private final Map<NodeRecord, Member> shared = new HashMap<>();
    @TempDir private Path directory;
    private int rotations;

    private final class Node implements KeyPublisher {
        final MemoryHost host = network.add();
        final Endpoint endpoint = Endpoint.of(host.address(), 51820);
        final Identity identity = Identity.generate(random);
        final NodeFiles files =
                new NodeFiles(StateDirectory.open(directory.resolve(identity.id().toString())));
        Map<NodeId, Member> members = new HashMap<>();
        Map<NodeId, Member> savedMembers = Map.of();
        NodeRecord own;
        KeyRotation rotation;
        KeyNotices notices;
        boolean up;
        boolean changed;
        int side;

        Node() throws IOException {
            files.saveTunnelKey(KeyRotation.generate(random));
            publishKeys(new WireguardKeys(savedKey(), null));
            nodes.put(endpoint, this);
        }

        PublicKey savedKey() throws IOException {
            return new X25519()
                    .publicKey(NodeFiles.tunnelKey(files.directory().read(NodeFiles.TUNNEL_KEY)));
        }

        @Override
        public MembersView view() {
            return new MembersView(own, List.copyOf(members.values()));
        }

        @Override
        public List<PendingPeer> pendingPeers() {
            return List.of();
        }

        @Override
        public void publishKeys(WireguardKeys keys) {
            NodeContent content =
                    new NodeContent(
                            own == null ? 1 : own.sequence() + 1,
                            1,
                            "n",
                            keys.current(),
                            List.of(),
                            1,
                            List.of(),
                            List.of());
            own =
                    NodeRecord.signWithOptionalFields(
                            content, keys.next(), null, null, identity, TestNodes.CLUSTER);
            savedMembers = Map.copyOf(members);
            changed = true;
        }

        void learn(NodeRecord record) {
            members.put(record.id(), shared.computeIfAbsent(record, _ -> TestMaps.alive(record)));
            changed = true;
        }

        void start() throws IOException {
            publishKeys(new WireguardKeys(savedKey(), null));
            notices = new KeyNotices(identity, random, this::learn, () -> changed = true);
            rotation =
                    new KeyRotation(host, files, this, notices::hasConfirmed, Duration.ofDays(30));
            notices.update(own, view().members(), this::send, host.nanoTime());
            nodes.values()
                    .forEach(
                            peer ->
                                    notices.locate(
                                            peer.identity.id(), peer.endpoint, host.nanoTime()));
            up = true;
        }

        void crash() {
            up = false;
            members = new HashMap<>(savedMembers);
        }

        boolean reaches(Node peer) {
            return peer.up && peer.side == side;
        }

        void send(Endpoint to, byte[] datagram) {
            Node peer = nodes.get(to);
            if (reaches(peer) && random.nextInt(100) > 0) {
                inFlight.add(
                        () ->
                                peer.notices.receive(
                                        KeyNotice.Header.of(datagram),
                                        datagram,
                                        endpoint,
                                        peer::send,
                                        host.nanoTime()));
            }
        }

        void tick() {
            if (changed || rotation.needsPass(host.nanoTime())) {
                Map<NodeId, Contact> contacts = new HashMap<>();
                Contact active =
                        new Contact(
                                RECEIVING,
                                host.instant(),
                                null,
                                null,
                                host.instant(),
                                null,
                                true,
                                null);
                nodes.values().stream()
                        .filter(this::reaches)
                        .forEach(peer -> contacts.put(peer.identity.id(), active));
                rotation.advance(id -> contacts.getOrDefault(id, Contact.NONE), _ -> rotations++);
                notices.update(own, view().members(), this::send, host.nanoTime());
                changed = false;
            }
            notices.send(this::send, host.nanoTime());
        }
    }

    @Test
    void twelveNodes() throws IOException {
        simulate(12);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void twoHundredNodes() throws IOException {
        simulate(200);
    }

    private void simulate(int size) throws IOException {
        List<Node> all = new ArrayList<>();
        while (all.size() < size) {
            all.add(new Node());
        }
        for (Node node : all) {
            all.stream().filter(peer -> peer != node).forEach(peer -> node.learn(peer.own));
            node.start();
        }
        for (int day = 0; day < 365; day += STEP_DAYS) {
            network.pass(Duration.ofDays(STEP_DAYS));
            if (day % 90 == 70) {
                all.forEach(node -> node.side = random.nextInt(3));
            }
            if (day % 90 == 80) {
                all.forEach(node -> node.side = 0);
            }
            run(random.nextInt(12));
            Node crashed = all.get(random.nextInt(size));
            crashed.crash();
            for (Node node : all) { // most return at once, and one in twenty after months
                if (!node.up && random.nextInt(100) < (node == crashed ? 95 : 3)) {
                    node.start();
                }
            }
            run(12);
        }
        for (Node node : all) {
            if (!node.up) {
                node.start();
            }
        }
        run(1200);

        System.out.printf("seed %d: %d nodes, %d rotations%n", seed, size, rotations);
        assertTrue(rotations >= 9 * size, "rotations: " + rotations);
        for (Node node : all) {
            PublicKey key = node.savedKey();
            for (Node peer : all) {
                NodeRecord held =
                        peer == node ? node.own : peer.members.get(node.identity.id()).record();
                assertEquals(key, held.content().wireguardKey());
            }
        }
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            network.pass(Duration.ofMillis(25));
            nodes.values().stream().filter(node -> node.up).forEach(Node::tick);
            while (!inFlight.isEmpty()) {
                inFlight.remove().run();
            }
        }
    }
}
