// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import warren.control.AttachRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.PeerStatus;
import warren.control.SecretStatus;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Footprint;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Many nodes on one LAN, each with one container `c`, and operations on all of them. Nodes are
/// numbered from 0; node `i` is host `i + 1` of the [Lan].
final class NodeGroup implements AutoCloseable {
    /// How many JVMs start at the same time. More would only slow each other down on a few cores.
    private static final int MAX_CONCURRENT = 2;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Lan lan = new Lan();
    private final List<WarrenNode> nodes = new ArrayList<>();
    private final Map<Integer, String> containers = new TreeMap<>();

    NodeGroup(int count) {
        for (int i = 0; i < count; i++) {
            nodes.add(Dist.node(lan, "n" + (i + 1), i + 1));
        }
    }

    List<WarrenNode> nodes() {
        return nodes;
    }

    int size() {
        return nodes.size();
    }

    /// Initialises the first node and joins the others through it.
    void form() {
        nodes.getFirst().init();
        String token = token();
        forEach(
                nodes.subList(1, size()),
                node -> {
                    launch(node);
                    Await.until(
                            node.machine().name() + " joins",
                            TIMEOUT,
                            () -> joins(node, token),
                            node::log);
                });
    }

    /// Tries to join once. The attempt may fail, since the seed may be too slow on a machine that
    /// starts a hundred JVMs.
    private static boolean joins(WarrenNode node, String token) {
        try {
            node.control()
                    .join(
                            new JoinRequest(
                                    token, node.machine().name(), List.of(), false, null, null));
            return true;
        } catch (IOException e) {
            System.out.println("tried again: " + e.getMessage());
            return false;
        }
    }

    private String token() {
        return nodes.getFirst().ask(AgentCalls::token).token();
    }

    /// Makes a node leave, and join again as a new node through the first. Its container is not
    /// attached again.
    void rejoin(int node) {
        WarrenNode joiner = nodes.get(node);
        JoinRequest again =
                new JoinRequest(token(), joiner.machine().name(), List.of(), false, null, null);
        joiner.ask(agent -> agent.leave(new LeaveRequest(true)));
        joiner.ask(agent -> agent.join(again));
    }

    /// Attaches a container on every node, with an address from the node's own block.
    void attachContainers() {
        forEach(nodes, node -> node.machine().sh("ip netns add c && ip -n c link set lo up"));
        forEach(IntStream.range(0, size()).boxed().toList(), this::attach);
    }

    void attach(int node) {
        AttachRequest request = new AttachRequest("c", "/run/netns/c", null, null);
        String address = nodes.get(node).ask(agent -> agent.attach(request)).address();
        synchronized (containers) {
            containers.put(node, address);
        }
    }

    /// Waits until every node holds the secret with this number and knows that all others do.
    Duration awaitSecret(int number) {
        long start = System.nanoTime();
        Await.until(
                "secret " + number + " is everywhere",
                TIMEOUT,
                () -> nodes.stream().allMatch(node -> holds(node, number)),
                () -> nodes.stream().filter(node -> !holds(node, number)).toList().toString());
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private boolean holds(WarrenNode node, int number) {
        try {
            SecretStatus secret = node.control().secret();
            return secret.epoch() == number && secret.ready() == size();
        } catch (IOException _) {
            return false;
        }
    }

    /// The address of the node's container, as reported by its agent.
    static String address(WarrenNode node) {
        try {
            return node.control().status().containers().getFirst().address();
        } catch (IOException e) {
            throw new AssertionError(node.machine().name() + " gives no status", e);
        }
    }

    String containerOf(int node) {
        return containers.get(node);
    }

    /// Kills a node's agent and tunnel with SIGKILL.
    void kill(int node) {
        Machine machine = nodes.get(node).machine();
        for (Footprint.Role role : Footprint.Role.values()) {
            Footprint.find(machine, role)
                    .ifPresent(pid -> Command.run("kill", "-KILL", Long.toString(pid)));
        }
        Await.until(
                "end of " + machine.name(),
                TIMEOUT,
                () ->
                        Footprint.find(machine, Footprint.Role.AGENT).isEmpty()
                                && Footprint.find(machine, Footprint.Role.TUNNEL).isEmpty());
    }

    /// Starts the agents of killed nodes.
    void start(Collection<WarrenNode> some) {
        forEach(some, NodeGroup::launch);
    }

    private static void launch(WarrenNode node) {
        node.launchAgent();
        Await.until(
                "agent of " + node.machine().name() + " answers",
                TIMEOUT,
                () -> answers(node),
                node::log);
    }

    private static boolean answers(WarrenNode node) {
        try {
            node.control().status();
            return true;
        } catch (IOException _) {
            return false; // not yet
        }
    }

    /// Partitions the cluster: the first half drops all underlay traffic from and to the second.
    void partition() {
        int half = size() / 2;
        String rules =
                """
                nft -f - <<'RULES'
                table inet cut {
                  chain inbound { type filter hook input priority 0
                    ip saddr 10.9.0.%1$d-10.9.0.%2$d drop;
                    ip6 saddr fd09::%1$x-fd09::%2$x drop; }
                  chain outbound { type filter hook output priority 0
                    ip daddr 10.9.0.%1$d-10.9.0.%2$d drop;
                    ip6 daddr fd09::%1$x-fd09::%2$x drop; }
                }
                RULES
                """
                        .formatted(half + 1, size());
        nodes.subList(0, half).forEach(node -> node.machine().sh(rules));
    }

    void healPartition() {
        nodes.subList(0, size() / 2)
                .forEach(node -> node.machine().sh("nft delete table inet cut"));
    }

    /// Waits until `expected` accepts the view of every node of `who`.
    ///
    /// @param expected takes a node's number and its view: the states of the other nodes by number
    Duration awaitViews(
            String what, List<Integer> who, BiPredicate<Integer, Map<Integer, String>> expected) {
        long start = System.nanoTime();
        List<Integer> left = new ArrayList<>(who);
        Await.until(
                what,
                TIMEOUT,
                () -> {
                    left.removeIf(i -> expected.test(i, view(i)));
                    return left.isEmpty();
                },
                () -> "still missing: " + left + " first sees " + view(left.getFirst()));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Waits until every node sees all others alive.
    Duration awaitAllSeeAll() {
        return awaitViews(
                "all see all alive",
                IntStream.range(0, size()).boxed().toList(),
                (_, view) ->
                        view.size() == size() - 1
                                && view.values().stream().allMatch("alive"::equals));
    }

    /// The states in which node `i` sees the others, by number; empty if it does not answer.
    Map<Integer, String> view(int i) {
        Map<Integer, String> view = new TreeMap<>();
        try {
            for (PeerStatus peer : nodes.get(i).control().peers()) {
                if ("left".equals(peer.state())) {
                    continue; // it joined again as another node
                }
                int number = Integer.parseInt(peer.name().substring(1)) - 1;
                // A join that was aborted may have left a second node of the same name.
                view.merge(number, peer.state(), (one, other) -> alive(one) ? one : other);
            }
        } catch (IOException _) {
            // Its agent is still starting.
        }
        return view;
    }

    private static boolean alive(String state) {
        return "alive".equals(state);
    }

    /// Pings between containers until each ping was answered. Each container of `from` pings three
    /// of `to`: the next one in the list, and those about a third and half of the list further on.
    void awaitPings(List<Integer> from, List<Integer> to) {
        forEach(
                from,
                i -> {
                    int at = to.indexOf(i);
                    for (int step : new int[] {1, to.size() / 3 + 1, to.size() / 2 + 1}) {
                        int other = to.get(Math.floorMod(at + step, to.size()));
                        if (other != i) {
                            nodes.get(i).awaitPing("c", containers.get(other));
                        }
                    }
                });
    }

    boolean reaches(int from, int to) {
        String address = containers.get(to);
        return nodes.get(from).inContainer("c", "ping", "-c1", "-W1", address).exit() == 0;
    }

    private static <T> void forEach(Collection<T> all, Consumer<T> action) {
        try (ExecutorService workers = Executors.newFixedThreadPool(MAX_CONCURRENT)) {
            List<Future<?>> running = new ArrayList<>();
            all.forEach(each -> running.add(workers.submit(() -> action.accept(each))));
            for (Future<?> each : running) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        lan.close();
    }
}
