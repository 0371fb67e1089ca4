// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.cluster.node.FastCurves;
import warren.control.Routes;

/// A year of whole agents in memory. The wall clock jumps over the quiet time, so that many keys
/// fall due at once.
@ExtendWith(FastCurves.class)
class RotationYearTest {
    private static final int STEP_DAYS = 15;

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @TempDir(factory = Agents.InMemory.class)
    private Path directory;

    @Test
    void fiveNodesEndFullyConnected() throws IOException {
        simulate(5);
    }

    @Test
    @Tag("soak")
    void thirtyNodesEndFullyConnected() throws IOException {
        simulate(30);
    }

    private void simulate(int size) throws IOException {
        try (Agents agents = new Agents(directory, seed)) {
            agents.init("first");
            while (agents.all().size() < size) {
                agents.joinTogether(Math.min(agents.all().size(), size - agents.all().size()));
            }
            for (Agents.Agent agent : agents.all()) {
                agent.attach();
            }
            agents.settle();

            Set<String> keys = new HashSet<>();
            Set<Agents.Agent> down = new LinkedHashSet<>();
            for (int day = STEP_DAYS; day < 365 + STEP_DAYS; day += STEP_DAYS) {
                injectFaults(agents, down, day / STEP_DAYS);
                for (Agents.Agent agent : agents.all()) {
                    agent.host().setClock(TimeUnit.DAYS.toSeconds(day));
                }
                agents.pass(Duration.ofMillis(random.nextInt(2500)));
                Agents.Agent crashed = agents.any();
                crashed.kill();
                crashed.restart();
                down.remove(crashed);
                agents.pass(Duration.ofSeconds(4));
                agents.all().forEach(agent -> keys.add(agent.key().publicKey()));
            }
            agents.unite();
            for (Agents.Agent agent : down) {
                agent.restart();
            }
            agents.pass(Duration.ofSeconds(30));
            agents.settle();

            System.out.printf(
                    "seed %d: %d nodes, %d key rotations%n", seed, size, keys.size() - size);
            assertTrue(keys.size() - size >= 9 * size, "rotations: " + (keys.size() - size));
            for (Agents.Agent agent : agents.all()) {
                assertEquals(
                        size - 1,
                        agent.peers().stream().filter(peer -> peer.state().equals("alive")).count(),
                        agent.name());
            }
        }
    }

    /// Every four months: a partition of 45 days, a secret rotation, and some nodes off for 105
    /// days.
    private void injectFaults(Agents agents, Set<Agents.Agent> down, int step) throws IOException {
        switch (step % 8) {
            case 0 -> {
                for (Agents.Agent agent : down) {
                    agent.restart();
                }
                down.clear();
            }
            case 1 -> {
                agents.any().daemon().call(Routes.ROTATE_SECRET);
                agents.pass(Duration.ofSeconds(1));
                while (down.size() <= agents.all().size() / 20) {
                    down.add(agents.any());
                }
                for (Agents.Agent agent : down) {
                    agent.powerOff();
                }
            }
            case 3 -> agents.divide();
            case 6 -> agents.unite();
            default -> {}
        }
    }
}
