// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.NetworkRule;
import warren.control.Routes;

/// Random nodes change the rules, also at the same time and on both sides of a partition, while
/// agents restart. Each node must always enforce the rules that it has, and all must converge.
@ExtendWith(FastCurves.class)
final class NetworkRulesSimulationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final List<String> NAMES = List.of("web", "db", "job");

    private final Random random = new Random(SEED);
    private final List<MemoryContainer> containers = new ArrayList<>();
    @AutoClose private Agents agents;

    @Test
    void concurrentChangesConverge(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        agents = new Agents(directory, SEED);
        Agent first = agents.init("n0");
        for (int i = 1; i < 4; i++) {
            agents.join("n" + i, first);
        }
        for (Agent agent : agents.all()) {
            for (String name : NAMES) {
                containers.add(MemoryContainer.start(agent, name, null, null));
            }
        }
        agents.pass(Duration.ofSeconds(15));
        for (int step = 0; step < 30; step++) {
            step();
            agents.pass(Duration.ofMillis(random.nextInt(3000)));
            for (Agent agent : agents.all()) {
                assertNoLeak(agent);
            }
        }
        agents.unite();
        agents.pass(Duration.ofMinutes(2));

        Map<String, String> rules = rulesOf(first);
        for (MemoryContainer server : containers) {
            assertEquals(rules, rulesOf(server.agent()), "seed " + SEED);
            for (MemoryContainer client : containers) {
                assertEquals(
                        admits(rules, client, server),
                        client.reaches(server),
                        "seed " + SEED + ": " + client + " to " + server + " under " + rules);
            }
        }
    }

    private void step() throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> agents.cutOff(agents.any(), agents.any());
            case 1 -> agents.unite();
            case 2 -> agents.any().restart();
            default -> {
                String name = random.nextInt(4) == 0 ? "*" : anyName();
                for (int writers = 1 + random.nextInt(2); writers > 0; writers--) {
                    String rule =
                            Arrays.asList(null, "none", anyName(), anyName() + ", " + anyName())
                                    .get(random.nextInt(4));
                    agents.any().components().gossip.networks().setRule("warren", name, rule);
                }
            }
        }
    }

    private String anyName() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    /// Checks a node whose rules stay the same for a moment, in which it can apply them.
    private void assertNoLeak(Agent agent) throws IOException {
        Map<String, String> rules = rulesOf(agent);
        agents.pass(Duration.ofMillis(1));
        if (!rules.equals(rulesOf(agent))) {
            return;
        }
        for (MemoryContainer server : containers) {
            for (MemoryContainer client : containers) {
                assertFalse(
                        server.agent() == agent
                                && client.reaches(server)
                                && !admits(rules, client, server),
                        () -> "seed " + SEED + ": " + client + " to " + server + " under " + rules);
            }
        }
    }

    private static Map<String, String> rulesOf(Agent agent) throws IOException {
        return agent.daemon().call(Routes.ACCESS).stream()
                .collect(Collectors.toMap(NetworkRule::name, NetworkRule::allow));
    }

    private static boolean admits(
            Map<String, String> rules, MemoryContainer client, MemoryContainer server) {
        String rule = rules.getOrDefault(server.name(), rules.get("*"));
        return rule == null || rule.contains(client.name());
    }
}
