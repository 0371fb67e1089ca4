// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.cluster.node.FastCurves;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.net.IpAddress;

/// Random starts, stops, removals, promotions, reboots, partitions and forgetting on five nodes,
/// each of which may have a container `db` that keeps data.
@ExtendWith(FastCurves.class)
class NameHolderSimulationTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final int ROUNDS = 8;
    private static final String DB = "db";

    private final Random random = new Random(SEED);
    private final List<String> history = new ArrayList<>();
    @AutoClose private DockerHosts hosts;

    /// What the nodes that reach each other know.
    private static final class Side {
        final List<DockerHost> nodes;
        final Set<DockerHost> forgotten = new HashSet<>();

        /// Null if no set holds the name.
        DockerHost holder;

        /// Whether a set on this side has taken the name since the sides were last united.
        boolean hasNewClaim;

        Side(List<DockerHost> nodes, DockerHost holder) {
            this.nodes = nodes;
            this.holder = holder;
        }

        void giveName(DockerHost host) {
            holder = host;
            hasNewClaim = true;
        }
    }

    @Test
    void theNameLeadsOnlyToItsHolder(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        hosts = new DockerHosts(directory, 5);
        DockerHost holder = null;
        for (int round = 0; round < ROUNDS; round++) {
            holder = round(holder);
        }
    }

    /// Separates some nodes by a partition or a power cut, lets both sides act, and unites them.
    private DockerHost round(DockerHost before) throws IOException {
        List<DockerHost> shuffled = new ArrayList<>(hosts.all);
        Collections.shuffle(shuffled, random);
        int separated = random.nextInt(4);
        var one = new Side(shuffled.subList(separated, shuffled.size()), before);
        var other = new Side(shuffled.subList(0, separated), before);
        boolean isOff = random.nextBoolean();
        history.add((isOff ? "power off " : "cut off ") + other.nodes);
        hosts.cutOff(other.nodes.toArray(DockerHost[]::new));
        for (DockerHost host : isOff ? other.nodes : List.<DockerHost>of()) {
            host.powerOff();
        }
        hosts.pass(separated == 0 ? 1 : 40);

        for (int step = 0; step < 6; step++) {
            Side side = isOff || separated == 0 || random.nextBoolean() ? one : other;
            act(side, side == one ? other : one);
            hosts.pass(4);
            check(side);
        }

        history.add("unite");
        hosts.agents.unite();
        for (DockerHost host : isOff ? other.nodes : List.<DockerHost>of()) {
            host.boot(hosts.agents);
        }
        awaitUnity();
        var all = new Side(hosts.all, winner(before, one, other));
        check(all);
        assertEquals(running(all.holder), published(), explain("what clients on 0.3.0 get"));
        return all.holder;
    }

    private void act(Side side, Side unreachable) throws IOException {
        DockerHost host = side.nodes.get(random.nextInt(side.nodes.size()));
        int choice = random.nextInt(10);
        if (choice == 0) {
            history.add("reboot " + host);
            host.powerOff();
            host.boot(hosts.agents);
            hosts.pass(32);
        } else if (choice == 1) {
            history.add("restart the agent of " + host);
            host.restartAgent(hosts.agents);
            hosts.pass(32);
        } else if (choice <= 3 && side.holder != null && unreachable.nodes.contains(side.holder)) {
            history.add(host + " forgets " + side.holder);
            host.agent.daemon().call(Routes.FORGET, new NodeRequest(side.holder.agent.name()));
            side.forgotten.add(side.holder);
        } else if (!host.docker.exists(DB)) {
            history.add("run on " + host);
            host.runWithData(DB);
            if (side.holder == null || side.forgotten.contains(side.holder)) {
                side.giveName(host);
            }
        } else {
            change(side, host, choice);
        }
    }

    private void change(Side side, DockerHost host, int choice) throws IOException {
        if (choice <= 5) {
            history.add("remove on " + host);
            host.docker.remove(DB);
            side.holder = side.holder == host ? null : side.holder;
        } else if (choice <= 7) {
            history.add("promote on " + host);
            host.promote(DB);
            side.giveName(host);
        } else if (host.docker.isRunning(DB)) {
            history.add("stop on " + host);
            host.docker.stop(DB);
        } else {
            history.add("start on " + host);
            host.docker.start(DB);
        }
    }

    private void awaitUnity() throws IOException {
        for (int second = 0; second < 300 && !isUnited(); second++) {
            hosts.pass(1);
        }
        assertTrue(isUnited(), explain("the nodes have not found each other"));
        hosts.pass(35);
    }

    private boolean isUnited() throws IOException {
        for (DockerHost host : hosts.all) {
            if (Collections.frequency(host.agent.peerStates().values(), "alive")
                    < hosts.all.size() - 1) {
                return false;
            }
        }
        return true;
    }

    private DockerHost winner(DockerHost before, Side one, Side other) throws IOException {
        if (one.hasNewClaim != other.hasNewClaim) {
            return one.hasNewClaim ? one.holder : other.holder;
        }
        if (!one.hasNewClaim) {
            return one.holder == null || other.holder == null ? null : before;
        }
        // Both sides have chosen, so either choice may stand.
        List<DockerHost> choices = Arrays.asList(one.holder, other.holder);
        for (DockerHost choice : choices) {
            if (choice != null && !choice.docker.isRunning(DB)) {
                choice.docker.start(DB);
            }
        }
        hosts.pass(4);
        Set<IpAddress> found = hosts.all.getFirst().resolve(DB);
        return running(one.holder).equals(found) ? one.holder : other.holder;
    }

    private static Set<IpAddress> running(DockerHost holder) {
        return holder != null && holder.docker.isRunning(DB)
                ? Set.of(holder.docker.address(DB))
                : Set.of();
    }

    /// A holder on the other side may still be in DNS, but no other container may be.
    private void check(Side side) {
        for (DockerHost host : side.nodes) {
            Set<IpAddress> found = new HashSet<>(host.resolve(DB));
            if (side.holder == null || side.nodes.contains(side.holder)) {
                assertEquals(
                        running(side.holder),
                        found,
                        explain("on " + host + ", with the holder " + side.holder));
            } else {
                side.nodes.forEach(
                        it ->
                                assertTrue(
                                        Collections.disjoint(running(it), found),
                                        explain(it + " has taken the name")));
            }
        }
    }

    private Set<IpAddress> published() throws IOException {
        Set<IpAddress> all = new HashSet<>();
        for (DockerHost host : hosts.all) {
            host.agent.components().gossip.names().all().values().stream()
                    .flatMap(List::stream)
                    .filter(it -> it.name().equals(DB))
                    .forEach(it -> all.add(it.address()));
        }
        return all;
    }

    private Supplier<String> explain(String what) {
        return () -> what + ", seed " + SEED + ", after " + history;
    }
}
