// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.MemoryDns;
import warren.agent.membership.peer.ExtremeProbes;
import warren.agent.naming.access.ExtremeGrants;
import warren.agent.naming.names.Dns;
import warren.agent.naming.names.ShareMarker;
import warren.cluster.gossip.ExtremeGossip;
import warren.cluster.join.JoinMessage;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Claim;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Rotation;
import warren.control.MemberQuestion;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Routes;

/// Whatever a member has sent, the cluster works again after that member's eviction.
@ExtendWith(FastCurves.class)
final class EvictionEndsDamageTest {
    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(~seed);
    private final ExtremeValues values = new ExtremeValues(random);
    private final MessageKinds kinds = new MessageKinds();

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private Agents.Agent bad;
    private MaliciousMember malicious;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        agents.join("b", a).attach();
        agents.join("c", a).attach();
        bad = agents.join("bad", a);
        agents.pass(Duration.ofSeconds(10));
        malicious = new MaliciousMember(bad, random);
    }

    @Test
    void afterExtremeValuesInGossip() throws IOException {
        agents.destroy(bad);
        for (int round = 0; round < 60; round++) {
            List<NodeRecord> records = records();
            for (int i = 0; i < 10; i++) {
                int victim = random.nextInt(records.size());
                malicious.send(
                        agents.all().get(victim),
                        malicious.gossip.next(records.get(victim), records, a.host().instant()));
            }
            agents.pass(Duration.ofMillis(random.nextInt(1000)));
        }
        assertEvictionEndsDamage();
    }

    @Test
    void afterExtremeValuesInJoinExchanges() throws IOException {
        var joins = new ExtremeJoins(bad, malicious.gossip, values, kinds);
        for (Agents.Agent victim : agents.all().subList(0, 3)) {
            joins.welcome(victim, random.ints(random.nextInt(Epochs.KEPT), 0, 3).toArray());
            agents.pass(Duration.ofSeconds(10));
        }
        joins.present(honestAgent());
        joins.deny(honestAgent());
        joins.exchangeEpochs(honestAgent());
        agents.pass(Duration.ofSeconds(3));
        // A responder cannot be made to send these. Like FULL, they only end the exchange.
        kinds.assertAllHandledExcept(
                JoinMessage.Malformed.class,
                JoinMessage.UnknownDenial.class,
                JoinMessage.Denial.BAD_PROOF,
                JoinMessage.Denial.ADDRESS_TAKEN);
        assertEvictionEndsDamage();
    }

    /// Each WELCOME of the honest nodes repeats these rotations, and adds that of the eviction.
    @Test
    void afterRotationsWithTheMostEvictions() throws IOException {
        var joins = new ExtremeJoins(bad, malicious.gossip, values, kinds);
        for (int half = 0; half < 2; half++) {
            joins.welcome(a, Rotation.MAX_EVICTED, Rotation.MAX_EVICTED);
            agents.pass(Duration.ofSeconds(5));
        }
        evictStrangers();
        a.restart();
        for (Agents.Agent agent : agents.all()) {
            assertEquals(a.saved().secrets(), agent.saved().secrets());
        }
    }

    @Test
    void afterExtremeProbesRegistrationsAndKeyNotices() throws IOException {
        Agents.Agent victim = honestAgent();
        NodeRecord target = victim.saved().own();
        SavedNode node = bad.saved();
        bad.kill();
        var probes = new ExtremeProbes(bad.host(), node, target, values, kinds);
        victim.restart(); // so that it probes the member, and expects the replies
        for (int round = 0; round < 30; round++) {
            probes.sendProbes();
            agents.pass(Duration.ofSeconds(1));
        }
        for (int round = 0; round < 6; round++) {
            probes.sendKeyNotice(
                    round % 2 == 0, malicious.gossip.record(target, node.identity()).content());
            agents.pass(Duration.ofSeconds(1));
        }
        assertTrue(
                victim.components().gossip.known().stream()
                        .anyMatch(
                                it ->
                                        it.record().id().equals(node.own().id())
                                                && it.record().replaces(node.own())));
        kinds.assertAllHandledExcept();
        assertEvictionEndsDamage();
    }

    @Test
    void afterExtremeDiagnosticsGrantsAndDescriptions() throws IOException {
        a.configure("discovery = warren");
        a.attach();
        bad.attach();
        MemoryContainer db = MemoryContainer.start(bad, "db", null, "web");
        MemoryContainer web = MemoryContainer.start(a, "web", null, "db");
        agents.pass(Duration.ofSeconds(10));
        AgentSocket socket = MaliciousMember.takeOverSocket(agents, bad);
        exchangeGrants(socket, web);
        exchangeDiagnostics(socket, db);
        exchangeDescriptions(socket);
        kinds.assertAllHandledExcept();
        web.stop();
        assertThrows(
                RefusedException.class,
                () -> MemoryContainer.start(a, "next", web.address(), null));

        evictStrangers();
        MemoryContainer.start(a, "next", web.address(), null);
        assertEquals(List.of(), a.daemon().call(Routes.SHARED));
        assertClusterWorks();
    }

    private void exchangeDiagnostics(AgentSocket socket, MemoryContainer db) throws IOException {
        var diagnostics = new ExtremeDiagnostics(socket, agents, honestAgent(), values, kinds);
        for (int round = 0; round < 4; round++) {
            for (MemberQuestion.Ask ask : MemberQuestion.Ask.values()) {
                diagnostics.ask(ask);
                agents.pass(Duration.ofMillis(100));
            }
            diagnostics.runCommands(db);
        }
        assertEquals(
                Set.of(MemberQuestion.Ask.PING), diagnostics.unanswered(), "only relays get PING");
    }

    private void exchangeGrants(AgentSocket socket, MemoryContainer web) throws IOException {
        var grants =
                new ExtremeGrants(
                        socket,
                        a.nodeAddress(),
                        new NamedAddress(web.name(), web.address()),
                        values,
                        kinds);
        var lookup =
                a.host()
                        .dns()
                        .answer(
                                DnsQuery.parse(Dns.query("db", "A"), false),
                                List.of(web.address()),
                                MemoryDns::noUpstream);
        for (int round = 0; round < 5; round++) {
            grants.send();
            agents.pass(Duration.ofSeconds(1));
        }
        assertTrue(lookup.isDone());
    }

    private void exchangeDescriptions(AgentSocket socket) throws IOException {
        var descriptions = new ExtremeDescriptions(socket, values, kinds);
        a.components().discovery.own().set(List.of(descriptions.description));
        descriptions.send(a.nodeAddress());
        String marker = ShareMarker.encode(descriptions.description.toShare(Readiness.READY));
        bad.components().reconciler.stop();
        bad.components().gossip.names().publish(List.of(new NamedAddress(marker, bad.container())));
        agents.pass(Duration.ofSeconds(5));
        assertEquals(1, a.daemon().call(Routes.SHARED).getFirst().labels().size());
    }

    @Test
    void afterTheNetworkTableWasFilledWithFutureTombstones() throws IOException {
        NodeRecord to = a.saved().own();
        long future = a.host().instant().plus(Duration.ofDays(365)).toEpochMilli();
        for (int first = 0; first < 2100; first += 50) {
            var batch =
                    IntStream.range(first, first + 50)
                            .mapToObj(i -> new NetworkEntry.Tombstone("n" + i, future + i));
            malicious.send(a, malicious.gossip.networks(to, batch.toList()));
        }
        evictStrangers();
        assertNewNetworksWork();
        assertNewNetworksWork(); // removes them first
    }

    @Test
    void afterAnEarlierReleaseHasSavedTheHighestVersions() throws IOException {
        evictStrangers();
        a.kill();
        List<NetworkEntry> saved =
                List.of(
                        new NetworkEntry.Tombstone("back", Long.MAX_VALUE),
                        new NetworkEntry.Definition("front", Long.MAX_VALUE, 1, false));
        Files.write(
                a.file("networks"), NetworkCodec.toFile(NetworkTable.EMPTY.merge(saved).entries()));
        a.restart();
        agents.pass(Duration.ofSeconds(10));
        assertEquals(Set.of("front"), networks(a));
        assertNewNetworksWork();
    }

    private Agents.Agent honestAgent() {
        return values.pick(agents.all().stream().filter(it -> it != bad).toList());
    }

    private void assertEvictionEndsDamage() throws IOException {
        evictStrangers();
        assertClusterWorks();
    }

    private void assertClusterWorks() throws IOException {
        agents.any().restart();
        agents.pass(Duration.ofSeconds(10));
        agents.any().daemon().call(Routes.ROTATE_SECRET);
        agents.pass(Duration.ofSeconds(10));
        assertAll(
                "seed " + seed,
                this::assertNewNetworksWork,
                this::assertNewNodesWork,
                this::assertConverged);
    }

    /// Evicts the malicious member, and then the nodes that it has added, as the manual says.
    private void evictStrangers() throws IOException {
        agents.destroy(bad);
        a.daemon().call(Routes.EVICT, malicious.request());
        agents.pass(Duration.ofSeconds(30));
        List<String> honest = records().stream().map(it -> it.id().toString()).toList();
        List<String> strangers = new ArrayList<>(a.peers().stream().map(PeerStatus::id).toList());
        a.daemon().call(Routes.FORGOTTEN_NODES).forEach(it -> strangers.add(it.id()));
        strangers.removeAll(honest);
        for (String id : strangers) {
            a.daemon().call(Routes.EVICT, new NodeRequest(id));
        }
        agents.pass(Duration.ofSeconds(60));
    }

    private void assertNewNetworksWork() throws IOException {
        for (String name : networks(a)) {
            a.daemon().call(Routes.REMOVE_NETWORK, new NetworkRequest(name, null, false));
        }
        for (String name : ExtremeGossip.NETWORKS) {
            agents.pass(Duration.ofSeconds(1));
            agents.any()
                    .daemon()
                    .call(Routes.CREATE_NETWORK, new NetworkRequest(name, null, false));
        }
        agents.pass(Duration.ofSeconds(1));
        for (Agents.Agent agent : agents.all()) {
            assertEquals(Set.copyOf(ExtremeGossip.NETWORKS), networks(agent));
        }
    }

    /// A later claim must have a higher counter, or it could win an address that is in use.
    private void assertNewNodesWork() throws IOException {
        a.attach();
        for (String name : List.of("d", "e")) {
            agents.pass(Duration.ofSeconds(10));
            long highest =
                    records().stream()
                            .flatMap(it -> it.content().claims().stream())
                            .mapToLong(Claim::lamport)
                            .max()
                            .orElseThrow();
            Agents.Agent joined = agents.join(name, agents.any());
            joined.attach();
            Claim claim = joined.saved().own().content().claims().getFirst();
            assertTrue(claim.lamport() > highest, claim + " after " + highest);
        }
    }

    private void assertConverged() throws IOException {
        agents.pass(Duration.ofSeconds(30));
        assertEquals(List.of(), agents.unreachable());
        for (Agents.Agent agent : agents.all()) {
            assertEquals(List.of(), agent.status().problems(), agent.name());
            assertEquals(a.saved().secrets(), agent.saved().secrets());
            assertEquals(
                    Collections.nCopies(agents.all().size() - 1, "alive"),
                    agent.peers().stream().map(PeerStatus::state).toList());
            String answer = a.resolve(agent.name());
            assertTrue(answer.contains(agent.container().toString()), answer);
        }
    }

    private static Set<String> networks(Agents.Agent agent) throws IOException {
        return agent.daemon().call(Routes.NETWORKS).networks().stream()
                .map(NetworkReport.Network::name)
                .filter(ExtremeGossip.NETWORKS::contains)
                .collect(Collectors.toSet());
    }

    private List<NodeRecord> records() throws IOException {
        List<NodeRecord> records = new ArrayList<>();
        for (Agents.Agent agent : agents.all()) {
            records.add(agent.saved().own());
        }
        return records;
    }
}
