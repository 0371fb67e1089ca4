// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import warren.control.Finding;

/// Compares findings with the faults that are really active. Pure.
record Blame(World world) {
    /// These describe the host that reports them, so the fault must be on that host.
    private static final Pattern LOCAL =
            Pattern.compile(
                    ".*-(in-use|failed)|firewall-.*|container-down|agent-stalled|no-endpoint|no-underlay-route");

    /// These say that the peer whose name comes first does not answer.
    private static final Set<String> SILENCE =
            Set.of("peer-unreachable", "udp-blocked", "no-relay", "peer-agent-down");

    private static final Set<String> HOST_FIREWALL =
            Set.of("firewall-drops-tunnel", "firewall-forces-relay", "firewall-drops-devices");
    private static final Set<String> EVICTION = Set.of("evicted", "evicted-node-running");

    /// Whether the active faults make a finding true.
    boolean justifies(String reporter, Finding finding) {
        Connectivity paths = new Connectivity(world);
        String host = Objects.requireNonNullElse(finding.node(), reporter);
        if (!world.exists(host) || EVICTION.contains(finding.code())) {
            return world.recently(Step.Verb.EVICT);
        }
        Node node = world.node(host);
        Optional<Node> peer = firstPeerIn(finding, host);

        if (SILENCE.contains(finding.code())
                && peer.isPresent()
                && world.agentRuns(peer.get().name())
                && paths.connects(host, peer.get().name())) {
            return false;
        }
        return holdsWithoutFault(host, finding)
                || world.faults().stream().anyMatch(fault -> describes(host, finding, fault))
                || switch (finding.code()) {
                    // These name no cause.
                    case "peer-unreachable", "container-unreachable", "device-unreachable" -> true;
                    // These can be true of the nodes' networks, once a fault has removed the way
                    // around.
                    case "no-relay" -> !node.isPublic();
                    case "udp-blocked" ->
                            !node.usesUdp() || peer.filter(it -> !it.usesUdp()).isPresent();
                    case "websocket-unreachable" ->
                            world.nodes().stream()
                                    .anyMatch(it -> it.isEntryPoint() && isCutOff(host, it.name()));
                    case "rule-incomplete" ->
                            listsClientOn(
                                    host, it -> !it.equals(node) && isCutOff(host, it.name()));
                    default -> false;
                };
    }

    /// Whether a finding is true although no fault is active.
    boolean holdsWithoutFault(String host, Finding finding) {
        return recallsFreeze(host, finding)
                || (finding.code().equals("websocket-failed")
                        && world.node(host).isEntryPoint()
                        && world.node(host).setting("relay").equals("off"));
    }

    /// Whether an access rule on the host lists a client on such a node. Only that node's agent can
    /// confirm the client's address.
    private boolean listsClientOn(String host, Predicate<Node> nodes) {
        List<String> listed =
                world.workloads().stream()
                        .filter(it -> it.node().equals(host))
                        .map(Workload::allow)
                        .toList();
        return world.workloads().stream()
                .anyMatch(it -> listed.contains(it.name()) && nodes.test(world.node(it.node())));
    }

    /// Whether a finding is the advisory that stays after the agent has replaced a frozen process.
    private boolean recallsFreeze(String host, Finding finding) {
        return finding.code().equals("process-frozen")
                && world.history().stream()
                        .filter(step -> step.node().equals(host))
                        .anyMatch(
                                step ->
                                        step.injects(FaultKind.FREEZE_TUNNEL)
                                                || step.injects(FaultKind.FREEZE_RELAY)
                                                || step.injects(FaultKind.FREEZE_WEBSOCKET));
    }

    /// The absent ephemeral node that a finding is about, if there is one.
    Optional<String> absentPeerIn(String reporter, Finding finding) {
        return firstPeerIn(finding, reporter).map(Node::name).filter(new Expiry(world)::isAbsent);
    }

    /// Whether a finding of `status` can only stem from the absence of ephemeral nodes, which is no
    /// problem. The first node is permanent, so the others never depend on an ephemeral relay.
    boolean reportsAbsence(String reporter, Finding finding) {
        Expiry expiry = new Expiry(world);
        boolean noOtherFault =
                !world.faults().isEmpty()
                        && world.faults().stream()
                                .map(Step::node)
                                .allMatch(node -> !node.equals(reporter) && expiry.isAbsent(node));
        Optional<String> absent = absentPeerIn(reporter, finding);
        // If only the agent is stopped, the rule refuses a client that is still running.
        boolean refusesClient =
                finding.code().equals("rule-incomplete")
                        && absent.filter(node -> !expiry.hasVanished(node)).isPresent();
        return !holdsWithoutFault(reporter, finding)
                && !refusesClient
                && (noOtherFault || absent.isPresent());
    }

    /// The exception under which a finding is accepted, if it needs one.
    Optional<Exemption> exemption(String reporter, Finding finding) {
        String host = Objects.requireNonNullElse(finding.node(), reporter);
        if (!world.exists(host)
                || !justifies(reporter, finding)
                || world.faults().stream().anyMatch(it -> describes(host, finding, it))) {
            return Optional.empty();
        }
        return switch (finding.code()) {
            case "process-frozen" -> Optional.of(Exemption.FROZEN_ADVISORY);
            case "rule-incomplete" -> Optional.of(Exemption.CLIENT_UNCONFIRMED);
            case "websocket-failed" -> Optional.of(Exemption.ENTRY_WITHOUT_RELAY);
            default -> Optional.empty();
        };
    }

    static boolean hasUnknownCause(Finding finding) {
        return finding.cause().contains("cause is unknown");
    }

    /// Whether faults of their own have silenced all of the reporter's peers. The reporter cannot
    /// tell that from a fault in its own network.
    private boolean lacksWitness(String reporter) {
        return world.nodes().stream()
                .map(Node::name)
                .filter(name -> !name.equals(reporter))
                .allMatch(
                        name ->
                                world.faults().stream().anyMatch(it -> it.node().equals(name))
                                        && !new Connectivity(world).connects(reporter, name));
    }

    /// Whether a finding names an active fault, or the node that has it. One that calls the cause
    /// unknown explains nothing, whichever node it names, unless it rightly says that no peer
    /// is left to ask. A delay does not explain another fault.
    boolean locates(String reporter, Finding finding) {
        if (hasUnknownCause(finding)) {
            return finding.cause().contains("reaches no peer") && lacksWitness(reporter);
        }
        String host = Objects.requireNonNullElse(finding.node(), reporter);
        return world.faults().stream()
                .filter(fault -> !fault.injects(FaultKind.DELAY) || world.faults().size() == 1)
                .anyMatch(
                        fault ->
                                describes(host, finding, fault)
                                        || fault.node().equals(finding.node())
                                        || finding.cause().contains(fault.node())
                                        || (fault.node().equals(host)
                                                && finding.code().equals("device-unreachable")));
    }

    /// The code that `status` must use for a failing flow, where only one is right.
    Optional<String> requiredCode(Flow flow) {
        if (world.faults().size() != 1
                || flow.nodes().stream().map(world::node).noneMatch(Node::isPublic)
                || !flow.nodes().stream().map(world::node).allMatch(Node::usesUdp)) {
            return Optional.empty();
        }
        Step fault = world.faults().getFirst();
        return switch (fault.fault()) {
            case DROP_WIREGUARD, DROP_HANDSHAKES, DROP_LARGE ->
                    fault.option("at", "switch").equals("host")
                            ? Optional.empty()
                            : Optional.of(fault.fault().codes.getFirst());
            default -> Optional.empty();
        };
    }

    private boolean isCutOff(String host, String peer) {
        return !world.agentRuns(peer) || !new Connectivity(world).connects(host, peer);
    }

    private static boolean describes(String host, Finding finding, Step fault) {
        String code = finding.code();
        boolean matches =
                fault.fault().codes.contains(code)
                        || (fault.option("at", "switch").equals("host")
                                && HOST_FIREWALL.contains(code));
        return matches && (fault.node().equals(host) || !LOCAL.matcher(code).matches());
    }

    private Optional<Node> firstPeerIn(Finding finding, String host) {
        return Stream.of(finding.cause().split("[^a-z0-9-]+", -1))
                .filter(word -> world.exists(word) && !word.equals(host))
                .findFirst()
                .map(world::node);
    }
}
