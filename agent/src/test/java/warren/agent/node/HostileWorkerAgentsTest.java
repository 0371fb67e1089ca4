// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.JoinConnection;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.join.Dialers;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.join.SecretFile;
import warren.agent.membership.member.GossipLoop;
import warren.agent.naming.access.ExtremeGrants;
import warren.agent.node.Agents.Agent;
import warren.cluster.join.EpochExchange;
import warren.cluster.join.Invitation;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.control.AccessRequest;
import warren.control.MemberQuestion;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Routes;

/// A worker sends whole agents every kind of gossip, agent datagram and join frame, during
/// partitions, restarts, rotations and evictions. `WorkerSimulationTest` covers gossip in depth.
@ExtendWith(FastCurves.class)
final class HostileWorkerAgentsTest {
    private static final int ROUNDS = 12;

    @AutoClose private Agents agents;
    private final MessageKinds kinds = new MessageKinds();
    private Random random;
    private ExtremeValues values;
    private Agent home;
    private Agent bad;
    private List<Agent> admins;
    private List<Agent> honest;
    private String invitation;
    private MemoryContainer db;
    private MemoryContainer web;
    private MemoryContainer impostor;
    private List<NetworkEntry> networks;
    private Set<NodeId> members;

    static LongStream seeds() {
        long first = Long.getLong("warren.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("warren.workerSeeds", 4) / 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theGuaranteeHoldsAndHonestNodesConverge(
            long seed, @TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        start(seed, directory);
        AgentSocket socket = MaliciousMember.takeOverSocket(agents, bad);
        var grants =
                new ExtremeGrants(
                        socket,
                        home.nodeAddress(),
                        new NamedAddress(web.name(), web.address()),
                        values,
                        kinds);
        var descriptions = new ExtremeDescriptions(socket, values, kinds);
        var diagnostics = new ExtremeDiagnostics(socket, agents, home, values, kinds);

        for (int round = 0; round < ROUNDS; round++) {
            disturb();
            agents.pass(Duration.ofMillis(100));
            sendGossip();
            sendJoinFrames(values.pick(admins));
            grants.send();
            descriptions.send(home.nodeAddress());
            Stream.of(MemberQuestion.Ask.values()).forEach(diagnostics::ask);
            agents.pass(Duration.ofMillis(random.nextInt(8000)));
            for (Agent agent : honest) {
                assertGuarantee(agent);
            }
            assertFalse(impostor.reaches(db));
        }

        agents.unite();
        agents.destroy(bad);
        agents.pass(Duration.ofSeconds(120));
        for (Agent agent : honest) {
            assertGuarantee(agent);
            assertEquals(
                    home.components().gossip.keyring().newest().tag(),
                    agent.components().gossip.keyring().newest().tag(),
                    agent.name());
            for (Agent other : honest) {
                assertEquals(other == agent ? null : "alive", agent.peerStates().get(other.name()));
            }
            assertEquals(db.address().toString(), agent.resolve("db"));
        }
        assertTrue(web.reaches(db));
    }

    private void start(long seed, Path directory) throws IOException {
        random = new Random(~seed);
        values = new ExtremeValues(random);
        agents = new Agents(directory, seed);
        home = agents.init("home");
        Agent office = agents.join("office", home);
        admins = List.of(home, office);
        home.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false));
        honest = List.of(home, office, Workers.add(agents, "runner", home, Workers.rights()));
        invitation = Workers.invite(home, Workers.rights("proxy")).invitation();
        bad = agents.new Agent("vps");
        Workers.join(bad, invitation);
        agents.join("spare", home);
        agents.pass(Duration.ofSeconds(10));
        agents.attachAll();
        home.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "web", null));
        db = MemoryContainer.start(home, "db", null, "web");
        web = MemoryContainer.start(home, "web", null, null);
        impostor = MemoryContainer.start(bad, "web", null, null);
        MemoryContainer.start(bad, "db", null, null);
        agents.pass(Duration.ofSeconds(10));
        networks = home.components().gossip.networks().table().entries();
        members =
                home.components().gossip.known().stream()
                        .map(it -> it.record().id())
                        .collect(Collectors.toSet());
    }

    private void disturb() throws IOException {
        Agent admin = values.pick(admins);
        switch (random.nextInt(8)) {
            case 0 -> agents.cutOff(values.pick(honest));
            case 1, 2 -> agents.unite();
            case 3, 4 -> values.pick(honest).restart();
            case 5 -> {
                if (admin.components().gossip.keyring().newest().number() < 3) {
                    admin.daemon().call(Routes.ROTATE_SECRET);
                }
            }
            case 6 -> {
                if (admin.peerStates().containsKey("spare")) {
                    admin.daemon().call(Routes.EVICT, new NodeRequest("spare"));
                }
            }
            default -> {}
        }
    }

    private void sendGossip() throws IOException {
        var member = new MaliciousMember(bad, random);
        List<NodeRecord> records = new ArrayList<>();
        for (Agent agent : honest) {
            records.add(agent.saved().own());
        }
        for (int i = 0; i < 20; i++) {
            int victim = random.nextInt(honest.size());
            member.send(
                    honest.get(victim),
                    member.gossip.next(records.get(victim), records, home.host().instant()));
        }
    }

    /// Tries to add a node with everything that the worker knows.
    private void sendJoinFrames(Agent admin) throws IOException {
        SavedNode own = bad.saved();
        NodeRecord target = admin.saved().own();
        List<JoinAddress> at = JoinAddress.tcp(Rejoiner.addresses(target));
        EpochSecret known = own.secrets().getFirst();
        var asClusterSecret = new ClusterSecret(known.number(), known.toBytes());

        for (EpochSecret secret : List.of(known, asClusterSecret)) {
            Identity invented = Identity.generate(random);
            NodeContent content = Nodes.content("invented", 1);
            NodeRecord record =
                    NodeRecord.sign(
                            random.nextBoolean()
                                    ? content
                                    : content.withLimits(own.own().content().limits()),
                            invented,
                            own.cluster().id());
            var dialer = Dialers.of(bad.host(), own.cluster().id(), secret, invented);
            assertThrows(IOException.class, () -> dialer.join(at, _ -> record));
        }
        assertThrows(
                IOException.class, () -> SecretFile.findCluster(bad.host(), asClusterSecret, at));
        var redeemer =
                new Redeemer(
                        bad.host(),
                        StateDirectory.open(bad.file("other-identity")),
                        Invitation.parse(invitation));
        assertThrows(IOException.class, () -> redeemer.redeem(at, _ -> null));
        try (JoinConnection connection =
                        bad.host()
                                .dial(
                                        admin.host().address().toInetAddress(),
                                        target.content().joinPort());
                var exchange = new EpochExchange(own.cluster().id(), own.identity(), target)) {
            connection.write(exchange.start(Integer.MAX_VALUE - 1, random));
            byte[] _ = connection.read();
        } catch (IOException _) {
            // The admin is cut off.
        }
    }

    private void assertGuarantee(Agent agent) throws IOException {
        GossipLoop gossip = agent.components().gossip;
        NodeId worker = bad.saved().own().id();
        assertEquals(networks, gossip.networks().table().entries(), agent.name());
        for (KnownNode node : gossip.known()) {
            assertTrue(members.contains(node.record().id()), node::toString);
            assertNotEquals(MemberState.FORGOTTEN, node.state(), node::toString);
        }
        gossip.keyring().evictions().forEach(it -> assertEquals("spare", it.name()));
        gossip.keyring().epochs().stream()
                .flatMap(it -> Stream.ofNullable(it.rotation()))
                .forEach(it -> assertNotEquals(worker, it.author().id()));
        assertNull(gossip.peerEpochs().of(worker));
        assertNull(agent.components().core.rejoiner().exclusion(), agent.name());
        assertEquals(
                home.saved().own().id(), agent.components().core.map().get().owner(db.address()));
    }
}
