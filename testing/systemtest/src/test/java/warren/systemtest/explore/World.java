// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What a list of steps has built and broken. Pure, and unchanged after construction.
final class World {
    private final Release tested;
    private final List<Step> history;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<String, Workload> workloads = new LinkedHashMap<>();
    private final Set<String> trusting = new TreeSet<>();
    private final Set<String> evicted = new TreeSet<>();
    private final Set<String> removedDevices = new TreeSet<>();
    private final List<Step> faults = new ArrayList<>();
    private final List<Step> recent = new ArrayList<>();

    /// @param tested the build under test, which nodes run unless their step names another
    World(Release tested, List<Step> history) {
        this.tested = tested;
        this.history = List.copyOf(history);
        history.forEach(this::apply);
    }

    World after(Step step) {
        return new World(tested, Stream.concat(history.stream(), Stream.of(step)).toList());
    }

    private void apply(Step step) {
        String name = step.node();
        if (step.verb() != Step.Verb.CHECK) {
            recent.add(step);
        }
        switch (step.verb()) {
            case NODE ->
                    nodes.put(
                            name,
                            new Node(
                                    name,
                                    Labels.parse(Uplink.class, step.subject()),
                                    new Release(step.option("release", tested.name())),
                                    step.without("release").without("forget-after").options(),
                                    Integer.parseInt(step.option("forget-after", "0"))));
            case ATTACH, ADD_DEVICE -> workloads.put(step.subject(), Workload.of(step));
            case DETACH -> workloads.remove(step.subject());
            case REMOVE_DEVICE -> removedDevices.add(step.subject());
            case TRUST -> trusting.add(name);
            case DISTRUST -> trusting.remove(name);
            case UPGRADE -> nodes.put(name, node(name).running(tested));
            case SET -> configure(node(name).with(step.options()));
            case EVICT -> evicted.add(step.subject());
            case LEAVE -> remove(name);
            case INJECT -> {
                if (step.fault().group != FaultKind.Group.MOMENTARY) {
                    faults.add(step);
                }
            }
            case REPAIR ->
                    faults.removeIf(it -> it.node().equals(name) && it.injects(step.fault()));
            case CHECK -> {
                if (isFaultless()) {
                    recent.clear();
                }
            }
            case ROTATE_KEY, ROTATE_SECRET, RESTART, REBOOT -> {}
        }
    }

    /// The agent refuses colliding ports, and the operator then restores the file.
    private void configure(Node changed) {
        if (changed.collision().isEmpty()) {
            nodes.put(changed.name(), changed);
        }
    }

    private void remove(String node) {
        nodes.remove(node);
        evicted.remove(node);
        trusting.remove(node);
        workloads.values().removeIf(it -> it.node().equals(node));
    }

    Release tested() {
        return tested;
    }

    List<Step> history() {
        return history;
    }

    /// The steps since the last check at which no fault was active.
    List<Step> recent() {
        return List.copyOf(recent);
    }

    /// The state after each of the [#recent] steps, oldest first.
    List<World> recentStates() {
        List<World> states = new ArrayList<>();
        for (int end = history.size(); states.size() < recent.size(); end--) {
            if (history.get(end - 1).verb() != Step.Verb.CHECK) {
                states.addFirst(new World(tested, history.subList(0, end)));
            }
        }
        return states;
    }

    boolean recently(Step.Verb verb) {
        return recent.stream().anyMatch(step -> step.verb() == verb);
    }

    boolean recently(String node, FaultKind kind) {
        return recent.stream().anyMatch(step -> step.node().equals(node) && step.injects(kind));
    }

    /// The first node created the cluster.
    List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    boolean exists(String node) {
        return nodes.containsKey(node);
    }

    Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    boolean hasEphemeralNodes() {
        return nodes.values().stream().anyMatch(Node::isEphemeral);
    }

    boolean isEvicted(String node) {
        return evicted.contains(node);
    }

    boolean trusts(String node) {
        return trusting.contains(node);
    }

    /// Oldest first. A removed device stays, because it keeps trying to connect.
    List<Workload> workloads() {
        return List.copyOf(workloads.values());
    }

    Workload workload(String name) {
        return Objects.requireNonNull(workloads.get(name), name);
    }

    List<Workload> replicas(String service) {
        return workloads().stream()
                .filter(it -> !service.isEmpty() && it.service().equals(service))
                .toList();
    }

    boolean isRemoved(Workload device) {
        return removedDevices.contains(device.name());
    }

    boolean isGateway(String node) {
        return workloads().stream()
                .anyMatch(it -> it.isDevice() && it.node().equals(node) && !isRemoved(it));
    }

    /// One flow for each pair of workloads, from the older to the newer.
    List<Flow> pairs() {
        List<Workload> all = workloads();
        List<Flow> pairs = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            for (Workload newer : all.subList(i + 1, all.size())) {
                pairs.add(new Flow(all.get(i), newer));
            }
        }
        return pairs;
    }

    /// The `inject` steps that are still in effect.
    List<Step> faults() {
        return List.copyOf(faults);
    }

    List<Step> faultsOn(String node) {
        return faults.stream().filter(fault -> fault.node().equals(node)).toList();
    }

    boolean has(String node, FaultKind... anyOf) {
        return faultsOn(node).stream().anyMatch(it -> List.of(anyOf).contains(it.fault()));
    }

    /// The most that `delay` adds to a pair's round trip. A public node can be a relay or a
    /// gateway, and then delays both the request and the reply.
    Duration longestRoundTrip() {
        return Duration.ofMillis(
                faults.stream()
                        .filter(it -> it.injects(FaultKind.DELAY))
                        .mapToLong(
                                it -> it.delay().toMillis() * (node(it.node()).isPublic() ? 2 : 1))
                        .sum());
    }

    /// An evicted node counts as a fault until it leaves.
    boolean isFaultless() {
        return faults.isEmpty() && evicted.isEmpty();
    }

    boolean agentRuns(String node) {
        return !has(node, FaultKind.POWER_OFF, FaultKind.KILL_AGENT, FaultKind.FREEZE_AGENT);
    }
}
