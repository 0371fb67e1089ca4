// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.host.MemoryInternet;
import warren.agent.machine.host.MemoryInternet.Uplink;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.Routes;

/// Three whole agents find each other among dead members. `hub` is public, and relays between the
/// others. `peer` is behind a symmetric NAT, and `node` is behind one too or has only WebSocket.
@ExtendWith(FastCurves.class)
@Tag("long")
@Tag("scalable")
class IndirectReconnectionTest {
    private final int dead = Integer.getInteger("warren.dead", 100);
    private final long seed = Long.getLong("warren.seed", 1);

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;
    private MemoryInternet internet;
    private Agent hub;
    private Agent node;
    private long sinceNanos;

    private void createCluster(Uplink uplink) throws IOException {
        agents = new Agents(directory, seed);
        internet = agents.network().useInternet();
        hub = agents.host("hub", internet, Uplink.PUBLIC);
        hub.configure(uplink == Uplink.HTTPS_ONLY ? "websocket = 443" : "");
        hub.daemon().init(new InitRequest("hub", null, List.of(), false));
        join("peer");
        join("node");
        node = agents.all().getLast();
        if (uplink == Uplink.HTTPS_ONLY) {
            internet.connect(node.host(), uplink);
        }
        agents.pass(Duration.ofSeconds(60));
        assertEquals(Set.of(), unreached(), "seed " + seed);
    }

    private void join(String name) throws IOException {
        Agent agent = agents.host(name, internet, Uplink.SYMMETRIC_NAT);
        String token = hub.daemon().call(Routes.TOKEN).token();
        agent.join(new JoinRequest(token, name, List.of(), false, null, null));
    }

    /// Reboots machines, whose records then hold the dead members in this state. Up to 40 of those
    /// were entry points, and some had the hub as a relay.
    private void reboot(List<Agent> machines, MemberState state) throws IOException {
        AbsentMembers members =
                new AbsentMembers(dead, "198.18.0", ~seed)
                        .withIndirectPaths(i -> i < 40, hub.saved().identity().id());
        for (Agent agent : machines) {
            agent.powerOff();
            Files.deleteIfExists(agent.runDirectory().resolve("relay/members"));
            Files.deleteIfExists(agent.runDirectory().resolve("websocket/settings"));
            members.saveIn(agent.file(NodeFiles.RECORDS), state);
        }
        agents.pass(Duration.ofSeconds(20));
        sinceNanos = hub.host().nanoTime();
        for (Agent agent : machines) {
            agent.restart();
        }
    }

    /// Lets half a second pass, and returns the pairs that are not alive or lose a ping. Only live
    /// peers are pinged, so that the test's traffic does not help to find them.
    private Set<String> unreached() throws IOException {
        Set<String> pairs = new TreeSet<>();
        for (Agent from : agents.all()) {
            for (Member to : from.daemon().running().components().gossip.view().members()) {
                if (AbsentMembers.includes(to.record())) {
                    continue;
                }
                String pair =
                        "%s -> %s (%s)".formatted(from.name(), to.record().name(), to.state());
                pairs.add(pair);
                if (to.state() == MemberState.ALIVE) {
                    from.host().openPings(_ -> pairs.remove(pair)).send(to.address(), 64, 0);
                }
            }
        }
        agents.pass(Duration.ofMillis(500));
        return pairs;
    }

    private long elapsedSeconds() {
        return Math.ceilDiv(hub.host().nanoTime() - sinceNanos, 1_000_000_000);
    }

    private void assertReconnects(String what) throws IOException {
        Set<String> last = Set.of();
        for (var now = unreached(); !now.isEmpty() && elapsedSeconds() < 60; now = unreached()) {
            last = Set.copyOf(now);
        }
        long seconds = elapsedSeconds();
        String result = "seed %d, %s: %d s, last %s".formatted(seed, what, seconds, last);
        System.out.println(result);
        assertTrue(seconds <= 15, result);
    }

    /// Members that were saved as alive have vanished while the nodes were off.
    @ParameterizedTest
    @CsvSource({
        "SYMMETRIC_NAT, DEAD",
        "SYMMETRIC_NAT, ALIVE",
        "HTTPS_ONLY, DEAD",
        "HTTPS_ONLY, ALIVE"
    })
    void afterReboots(Uplink uplink, MemberState saved) throws IOException {
        createCluster(uplink);
        reboot(agents.all(), saved);
        assertReconnects(uplink + ", " + saved + ", all rebooted");

        agents.pass(Duration.ofSeconds(15));
        reboot(List.of(node), saved);
        assertReconnects(uplink + ", " + saved + ", one rebooted");
    }

    /// All members die at the same time, so nothing distinguishes those that are running.
    @ParameterizedTest
    @CsvSource({"SYMMETRIC_NAT, hub", "SYMMETRIC_NAT, node", "HTTPS_ONLY, hub", "HTTPS_ONLY, node"})
    void afterAPartitionDuringWhichAllRebooted(Uplink uplink, String side) throws IOException {
        createCluster(uplink);
        agents.cutOff(side.equals("hub") ? hub : node);
        reboot(agents.all(), MemberState.ALIVE);
        healLater();
        assertReconnects(uplink + ", " + side + " cut off and rebooted");
    }

    @ParameterizedTest
    @CsvSource({"SYMMETRIC_NAT, hub", "SYMMETRIC_NAT, node", "HTTPS_ONLY, hub", "HTTPS_ONLY, node"})
    void afterAPartition(Uplink uplink, String side) throws IOException {
        createCluster(uplink);
        reboot(agents.all(), MemberState.DEAD);
        agents.pass(Duration.ofSeconds(30));
        agents.cutOff(side.equals("hub") ? hub : node);
        healLater();
        assertReconnects(uplink + ", " + side + " cut off");
    }

    /// The relay has dropped its registrations, and the nodes repeat them only rarely. This does
    /// not depend on dead members, which would make the test slow.
    @ParameterizedTest
    @CsvSource({"SYMMETRIC_NAT", "HTTPS_ONLY"})
    void afterALongPartition(Uplink uplink) throws IOException {
        createCluster(uplink);
        agents.cutOff(hub);
        agents.pass(Duration.ofMinutes(15));
        healLater();
        assertReconnects(uplink + ", long partition");
    }

    private void healLater() {
        agents.pass(Duration.ofMillis(new Random(seed).nextInt(30_000, 120_000)));
        agents.unite();
        sinceNanos = hub.host().nanoTime();
    }
}
