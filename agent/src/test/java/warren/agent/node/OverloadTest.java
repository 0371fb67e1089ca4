// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.host.Bottleneck;
import warren.agent.machine.host.MemoryHost;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;

/// Other traffic overloads the network for a while. The agents' reaction to the lost and late
/// packets must not keep it overloaded afterwards. An idle node sends two packets a second.
@ExtendWith(FastCurves.class)
class OverloadTest {
    private static final int NODES = 16;
    private static final Duration FLOOD = Duration.ofSeconds(40);
    private static final Duration RECOVERY = Duration.ofMinutes(3);

    private final long seed = Long.getLong("warren.seed", 1);

    @AutoClose private Agents agents;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, seed);
        agents.init("n0");
        for (int i = 1; i < NODES; i++) {
            agents.join("n" + i, agents.any());
        }
        agents.pass(Duration.ofSeconds(20));
    }

    /// A short buffer turns the overload into loss, and a long one into delay. The first link is
    /// narrower than the 60 packets a second that a node needs, so its last checks can wait for
    /// their budgets for more than three minutes.
    @ParameterizedTest
    @CsvSource({"35, 300, 5", "60, 300, 3", "60, 3000, 3"})
    @Tag("long")
    void aCongestedLinkToOneNodeRecovers(int packetsPerSecond, int bufferMillis, int minutes)
            throws IOException {
        MemoryHost node = agents.any().host();
        assertRecovers(
                packetsPerSecond, bufferMillis, Duration.ofMinutes(minutes), (_, to) -> to == node);
    }

    /// This case fails without the budgets for checks. The uplink carries half of what gossip may
    /// need in a storm of suspicions, so the recovery takes two to four minutes.
    @Test
    @Tag("long")
    void aCongestedUplinkRecovers() throws IOException {
        MemoryHost node = agents.any().host();
        assertRecovers(30, 300, RECOVERY.multipliedBy(2), (from, _) -> from == node);
    }

    /// The last case fails without the slowed clock.
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"70, 1000", "70, 5000", "35, 5000"})
    void anOverloadedMachineThatRunsAllNodesRecovers(int packetsPerNode, int bufferMillis)
            throws IOException {
        assertRecovers(NODES * packetsPerNode, bufferMillis, RECOVERY, (_, _) -> true);
    }

    @Test
    void lateRepliesSlowDownPathDiscovery() {
        List<String> messages = new ArrayList<>();
        Logger clock = Logger.getLogger("warren.agent.membership.peer.PathLog");
        clock.setLevel(Level.INFO);
        clock.setFilter(line -> !messages.add(line.getMessage()));
        try {
            var queue = new Bottleneck(agents.network(), NODES * 70, Duration.ofSeconds(1));
            agents.network().congest(queue, (_, _) -> true);
            agents.pass(Duration.ofSeconds(10));
            assertEquals(List.of(), messages, "seed " + seed);

            queue.flood(Duration.ofSeconds(15));
            agents.pass(Duration.ofSeconds(15));
            assertTrue(messages.stream().anyMatch(it -> it.contains("slowing")), "seed " + seed);
        } finally {
            clock.setFilter(null);
            clock.setLevel(null);
        }
    }

    private void assertRecovers(
            int packetsPerSecond,
            int bufferMillis,
            Duration recovery,
            BiPredicate<MemoryHost, MemoryHost> affected)
            throws IOException {
        var queue =
                new Bottleneck(agents.network(), packetsPerSecond, Duration.ofMillis(bufferMillis));
        agents.network().congest(queue, affected);
        queue.flood(FLOOD);
        agents.pass(FLOOD.plus(recovery));

        long _ = queue.takePacketCount();
        agents.pass(Duration.ofSeconds(20));
        long rate = queue.takePacketCount() / 20;

        assertTrue(rate < packetsPerSecond / 4, "seed " + seed + ": " + rate + " packets a second");
        for (Agent agent : agents.all()) {
            assertEquals(Set.of("alive"), Set.copyOf(agent.peerStates().values()), "seed " + seed);
        }
    }
}
