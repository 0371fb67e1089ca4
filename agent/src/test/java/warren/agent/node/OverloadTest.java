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
import warren.agent.machine.host.MemoryInternet;
import warren.agent.machine.host.MemoryInternet.Uplink;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.Routes;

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
    void createNetwork(@TempDir(factory = Agents.InMemory.class) Path directory) {
        agents = new Agents(directory, seed);
    }

    private void startOnLan() throws IOException {
        agents.init("n0");
        for (int i = 1; i < NODES; i++) {
            agents.join("n" + i, agents.any());
        }
        agents.pass(Duration.ofSeconds(20));
    }

    private void startOn(MemoryInternet internet) throws IOException {
        Agent first = agents.host("n0", internet, Uplink.PUBLIC);
        first.daemon().init(new InitRequest("n0", null, List.of(), false));
        for (int i = 1; i < NODES; i++) {
            String token = agents.any().daemon().call(Routes.TOKEN).token();
            agents.host("n" + i, internet, Uplink.PUBLIC)
                    .join(new JoinRequest(token, "n" + i, List.of(), false, null, null));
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
        startOnLan();
        MemoryHost node = agents.any().host();
        Bottleneck queue = queue(packetsPerSecond, bufferMillis);
        agents.network().congest(queue, (_, to) -> to == node);
        assertRecovers(queue, packetsPerSecond, Duration.ofMinutes(minutes));
    }

    /// The uplink has the capacity that a node is documented to need. Handshakes and keepalives
    /// share it, and peers can move to relays. Most seeds fail without the budgets for checks.
    @Test
    @Tag("long")
    void aCongestedUplinkRecovers() throws IOException {
        MemoryInternet internet = agents.network().useInternet();
        startOn(internet);
        Bottleneck queue = queue(60, 300);
        internet.congestUplink(agents.any().host(), queue);
        assertRecovers(queue, 60, RECOVERY);
    }

    /// The last case fails without the slowed clock.
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"70, 1000", "70, 5000", "35, 5000"})
    void anOverloadedMachineThatRunsAllNodesRecovers(int packetsPerNode, int bufferMillis)
            throws IOException {
        startOnLan();
        Bottleneck queue = queue(NODES * packetsPerNode, bufferMillis);
        agents.network().congest(queue, (_, _) -> true);
        assertRecovers(queue, NODES * packetsPerNode, RECOVERY);
    }

    @Test
    void lateRepliesSlowDownPathDiscovery() throws IOException {
        startOnLan();
        List<String> messages = new ArrayList<>();
        Logger clock = Logger.getLogger("warren.agent.membership.peer.PathLog");
        clock.setLevel(Level.INFO);
        clock.setFilter(line -> !messages.add(line.getMessage()));
        try {
            Bottleneck queue = queue(NODES * 70, 1000);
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

    private Bottleneck queue(int packetsPerSecond, int bufferMillis) {
        return new Bottleneck(agents.network(), packetsPerSecond, Duration.ofMillis(bufferMillis));
    }

    private void assertRecovers(Bottleneck queue, int packetsPerSecond, Duration recovery)
            throws IOException {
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
