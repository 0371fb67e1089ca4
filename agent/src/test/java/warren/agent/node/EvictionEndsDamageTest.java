// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
import warren.cluster.gossip.ExtremeGossip;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeRecord;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.api.Routes;

/// Whatever a member has sent in gossip, the cluster works again after that member's eviction.
@ExtendWith(FastCurves.class)
final class EvictionEndsDamageTest {
    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(~seed);

    @AutoClose private Agents agents;
    private Agents.Agent a;
    private MaliciousMember malicious;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        agents.join("b", a).attach();
        agents.join("c", a).attach();
        Agents.Agent bad = agents.join("bad", a);
        agents.pass(Duration.ofSeconds(10));
        malicious = new MaliciousMember(bad, random);
        agents.destroy(bad);
    }

    @Test
    void afterExtremeValuesInEveryKindOfDatagram() throws IOException {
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
        evictStrangers();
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
        Files.write(a.file("networks"), NetworkCodec.toFile(NetworkTable.EMPTY.merge(saved)));
        a.restart();
        agents.pass(Duration.ofSeconds(10));
        assertEquals(Set.of("front"), networks(a));
        assertNewNetworksWork();
    }

    /// Evicts the malicious member, and then the nodes that it has added, as the manual says.
    private void evictStrangers() throws IOException {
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
            a.daemon().call(Routes.REMOVE_NETWORK, new NetworkRequest(name));
        }
        for (String name : ExtremeGossip.NETWORKS) {
            agents.pass(Duration.ofSeconds(1));
            agents.any().daemon().call(Routes.CREATE_NETWORK, new NetworkRequest(name));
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
            assertEquals(List.of(), agent.daemon().status().problems(), agent.name());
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
