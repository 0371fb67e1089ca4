// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Agent;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateSamples;
import warren.agent.membership.join.Rejoiner;
import warren.cluster.join.JoinToken;
import warren.cluster.node.FastCurves;
import warren.cluster.secret.Epoch;
import warren.cluster.store.PendingPeer;
import warren.control.AttachRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpPrefix;

/// In-memory agents start from the state of a format 1 cluster. Nodes `a` and `b` hold secret 3 and
/// know that `e` is evicted; `c` and `e` hold secret 2.
@ExtendWith(FastCurves.class)
final class MigratedClusterTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private final Map<String, Agents.Agent> nodes = new HashMap<>();

    @BeforeEach
    void createMachines() {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        agents.pass(Duration.ofDays(3650)); // past the day on which the samples were recorded
        Stream.of("a", "b", "c", "e").forEach(name -> nodes.put(name, agents.new Agent(name)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c e", "e c b a", "c a e b", "b e c a"})
    void reformsInAnyOrderWithoutTheEvictedNode(String order) throws IOException {
        upgrade(order.split(" "));
        assertReformed(3);
        assertEquals(2, node("e").call(Routes.SECRET).epoch());
        assertProblem("e", "evicted");
    }

    @Test
    void lateNodesCatchUpWithRotationsSinceTheMigration() throws IOException {
        upgrade("a");
        node("a").call(Routes.ROTATE_SECRET);
        node("a").call(Routes.ROTATE_SECRET);
        nodes.get("a").restart();
        upgrade("b", "c");
        assertReformed(5);
    }

    /// While `c` was behind, anyone with the old secret could have added an identity to its list.
    @Test
    void aNodeThatWasBehindStopsVouchingForItsOldList() throws IOException {
        upgrade("c");
        assertEquals(List.of(true, true, true), vouching("c"));
        upgrade("a");
        assertEquals(List.of(false), vouching("c"));
    }

    @Test
    void reportsAMissingPeerAndReservesItsAddressesUntilItIsEvicted() throws IOException {
        upgrade("a", "b");
        assertProblem("a", "waiting for node c, which does not answer at 192.168.0.4:51821");
        nodes.get("a").host().containers().add("/run/netns/new", 7);
        AttachRequest request = new AttachRequest("new", "/run/netns/new", "10.100.0.4", null);
        String refusal =
                assertThrows(IOException.class, () -> node("a").call(Routes.ATTACH, request))
                        .getMessage();
        assertTrue(refusal.contains("belongs to node c"), refusal);

        node("b").call(Routes.EVICT, new NodeRequest(StateSamples.id("4000774/c")));
        agents.pass(Duration.ofSeconds(20));

        assertEquals("10.100.0.4", node("a").call(Routes.ATTACH, request).address());
        assertEquals(List.of(), nodes.get("a").status().problems());
        assertEquals(List.of(), nodes.get("b").status().problems());
    }

    @Test
    void newNodesJoinOnlyAfterwardsAndLearnTheFlatLayout() throws IOException {
        upgrade("a", "b");
        SavedNode seed = nodes.get("a").saved();
        String token =
                new JoinToken(
                                seed.cluster().id(),
                                new Epoch(seed.secrets().getFirst(), null).clusterSecret(),
                                Rejoiner.addresses(seed.own()))
                        .encode();
        JoinRequest request = new JoinRequest(token, "new", List.of(), false, null, null);
        Agents.Agent added = agents.new Agent("new");
        assertThrows(RefusedException.class, () -> node("a").call(Routes.TOKEN));
        assertThrows(
                RefusedException.class,
                () -> node("a").call(Routes.CREATE_INVITATION, new InviteRequest(null, null)));
        assertThrows(RefusedException.class, () -> added.join(request));

        node("a").call(Routes.FORGET, new NodeRequest(StateSamples.id("4000774/c")));
        added.join(request);

        assertTrue(added.saved().cluster().network().flat());

        String invitation =
                node("a")
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation();
        Agents.Agent invited = agents.new Agent("invited");
        invited.join(new JoinRequest(invitation, "invited", List.of(), false, null, null));
        assertTrue(invited.saved().cluster().network().flat());
    }

    @Test
    void removingTheMarkerEnablesIsolatedNetworks() throws IOException {
        upgrade("a");
        assertNull(nodes.get("a").saved().cluster().network().separate());
        nodes.get("a").daemon().close();
        Files.delete(directory.resolve("a/flat-overlay"));
        nodes.get("a").restart();
        assertEquals(
                IpPrefix.parse("10.100.192.0/18"),
                nodes.get("a").saved().cluster().network().separate());
    }

    private void upgrade(String... names) throws IOException {
        for (String name : names) {
            StateSamples.copy("4000774/" + name, directory.resolve(name));
            agents.pass(Duration.ofSeconds(45));
        }
    }

    private Daemon node(String name) throws IOException {
        return nodes.get(name).daemon();
    }

    private List<Boolean> vouching(String name) throws IOException {
        NodeFiles files = new NodeFiles(StateDirectory.open(directory.resolve(name)));
        return files.pendingPeers(files.load().cluster().id()).stream()
                .map(PendingPeer::vouched)
                .toList();
    }

    private void assertProblem(String name, String text) {
        String problems = nodes.get(name).status().problems().toString();
        assertTrue(problems.contains(text), problems);
    }

    private void assertReformed(int secret) throws IOException {
        for (String name : List.of("a", "b", "c")) {
            assertEquals(
                    List.of("alive", "alive"),
                    node(name).call(Routes.PEERS).stream().map(it -> it.state()).toList(),
                    name);
            assertEquals(secret, node(name).call(Routes.SECRET).epoch());
            assertEquals(
                    List.of(new NodeRef("e", StateSamples.id("4000774/e"))),
                    node(name).call(Routes.SECRET).evicted());
            assertEquals(List.of(), vouching(name));
            nodes.get(name).attach();
        }
        agents.settle();
    }
}
