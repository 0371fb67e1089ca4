// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.host.MemoryHost;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.cluster.node.MemberState;
import warren.control.JoinRequest;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpAddress;

/// Whole agents under random starts, stops, address reuse, late names, agent stops and partitions.
/// Their kernels are checked after each change of a ruleset, and every 100 ms.
@ExtendWith(FastCurves.class)
class AccessSimulationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final List<String> NAMES = List.of("web", "backup", "guest", "job");

    private final Random random = new Random(SEED);
    private final List<MemoryContainer> running = new ArrayList<>();
    private final List<IpAddress> used = new ArrayList<>();
    private final Set<Agent> stopped = new HashSet<>();
    private final Set<String> violations = new LinkedHashSet<>();
    @AutoClose private Agents agents;

    @Test
    void neverAdmitsAnUnlistedContainer(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        agents = new Agents(directory, SEED);
        agents.init("n0");
        agents.joinTogether(3);
        agents.pass(Duration.ofSeconds(10));
        agents.all().forEach(it -> it.host().filter().onLoad(this::check));
        for (int round = 0; round < 4; round++) {
            for (int step = 0; step < 150; step++) {
                try {
                    disturb(agents.any());
                } catch (RefusedException _) {
                    // The address is taken or granted, or the node to forget is alive.
                }
                pass(random.nextInt(random.nextInt(5) == 0 ? 150 : 5));
            }
            heal();
        }
    }

    private void disturb(Agent agent) throws IOException {
        if (stopped.contains(agent)) {
            if (random.nextInt(3) == 0) {
                stopped.remove(agent);
                agent.restart();
            }
            return;
        }
        switch (random.nextInt(17)) {
            case 0 -> {
                stopped.add(agent);
                agent.kill();
            }
            case 1 -> agents.divide();
            case 2 -> {
                Set<MemoryHost> pair = new HashSet<>(List.of(agent.host(), agents.any().host()));
                agents.network()
                        .connect((one, other) -> !pair.contains(one) || !pair.contains(other));
            }
            case 3, 4 -> agents.unite();
            case 5, 6 -> agent.daemon().call(Routes.FORGET, new NodeRequest(agents.any().name()));
            case 7 -> announce(agent);
            default -> toggle(agent, any(NAMES));
        }
    }

    private void toggle(Agent agent, String name) throws IOException {
        MemoryContainer present = find(agent, name);
        if (present == null) {
            start(
                    agent,
                    name,
                    (used.isEmpty() || random.nextBoolean())
                            ? null
                            : any(used.subList(Math.max(0, used.size() - 8), used.size())));
            return;
        }
        running.remove(present);
        present.stop();
        used.add(present.address());
        String next = any(NAMES);
        if (find(agent, next) == null) {
            start(agent, next, present.address());
        }
    }

    private MemoryContainer find(Agent agent, String name) {
        return running.stream()
                .filter(it -> it.agent() == agent && it.name().equals(name))
                .findAny()
                .orElse(null);
    }

    private void start(Agent agent, String name, IpAddress wanted) throws IOException {
        String rule = random.nextInt(4) == 0 ? null : any(NAMES) + ":80";
        running.add(
                random.nextBoolean()
                        ? MemoryContainer.start(agent, name, wanted, rule)
                        : MemoryContainer.startUnnamed(agent, name, wanted, rule));
        used.add(running.getLast().address());
    }

    private void announce(Agent agent) throws IOException {
        for (MemoryContainer each : running) {
            if (each.agent() == agent && !each.key().equals(each.name())) {
                each.announce();
            }
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static boolean isListed(MemoryContainer client, MemoryContainer target) {
        return target.rule() == null || target.rule().startsWith(client.name() + ":");
    }

    private List<String> pairs(BiPredicate<MemoryContainer, MemoryContainer> which) {
        return running.stream()
                .flatMap(
                        from ->
                                running.stream()
                                        .filter(
                                                to ->
                                                        !from.address().equals(to.address())
                                                                && which.test(from, to))
                                        .map(to -> from + " -> " + to))
                .toList();
    }

    private void check() {
        violations.addAll(pairs((from, to) -> !isListed(from, to) && from.reaches(to)));
    }

    private void pass(int tenths) {
        for (int i = 0; i <= tenths; i++) {
            check();
            agents.pass(Duration.ofMillis(100));
        }
        assertEquals(Set.of(), violations, "seed " + SEED);
    }

    /// Nodes that have forgotten each other stay apart until an operator repeats the join.
    private void reconnectForgotten() throws IOException {
        Agent first = agents.all().getFirst();
        for (Agent agent : agents.all()) {
            if (hasForgotten(agent, first) && hasForgotten(first, agent)) {
                String token = first.daemon().call(Routes.TOKEN).token();
                String via = first.host().address().toString();
                agent.join(new JoinRequest(token, null, List.of(), false, via, null));
            }
        }
    }

    private static boolean hasForgotten(Agent agent, Agent other) throws IOException {
        return agent.daemon().running().components().core.map().get().view().members().stream()
                .anyMatch(
                        it ->
                                it.record().name().equals(other.name())
                                        && it.state() == MemberState.FORGOTTEN);
    }

    /// Every listed client must get through in the end, unless it has an address conflict.
    private void heal() throws IOException {
        agents.unite();
        for (Agent agent : agents.all()) {
            if (stopped.remove(agent)) {
                agent.restart();
            }
            announce(agent);
        }
        reconnectForgotten();
        Set<IpAddress> taken = new HashSet<>();
        for (MemoryContainer each : List.copyOf(running)) {
            if (!taken.add(each.address())) {
                running.remove(each);
                each.stop();
            }
        }
        Supplier<List<String>> refused =
                () -> pairs((from, to) -> isListed(from, to) && !from.reaches(to));
        for (int second = 0; second < 600 && !refused.get().isEmpty(); second++) {
            pass(10);
        }
        assertEquals(List.of(), refused.get(), "seed " + SEED);
    }
}
