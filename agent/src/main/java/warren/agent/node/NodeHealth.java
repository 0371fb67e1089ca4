// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import warren.agent.firewall.NftFeature;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.PolicyRules;
import warren.agent.kernel.RouteChecks;
import warren.agent.problem.ProblemCode;
import warren.agent.report.Connections;
import warren.agent.report.Mistaken;
import warren.agent.report.UnequalTrust;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;
import warren.control.PeerCount;
import warren.control.Status;

/// Asks each part of a node what is not as it should be, for `status`. Thread-safe.
final class NodeHealth {
    private final NodeParts parts;

    NodeHealth(NodeParts parts) {
        this.parts = parts;
    }

    /// @param first problems to list before those of the node
    Status status(List<Finding> first) {
        List<Finding> problems = new ArrayList<>(first);
        problems.addAll(parts.reconciler.problems()); // they may explain why peers do not answer
        parts.filter.drops().stream()
                .filter(it -> !ProblemCode.FIREWALL_DROPS_TUNNEL.matches(it))
                .forEach(problems::add);
        problems.addAll(routes());
        problems.addAll(parts.report.formatProblems());
        Set<NodeRecord> apart = apart();
        Connections connections = parts.report.connections().without(apart);
        PeerCount count = connections.count();
        if (parts.rejoiner.outcast() != null) { // this alone explains why nobody answers
            count = new PeerCount(count.total(), 0, 0);
        } else if (!parts.tunnel.isStarting() && !connections.silent().isEmpty()) {
            problems.addAll(silence(connections));
        }
        if (!parts.reconciler.isReachable()) {
            problems.add(
                    ProblemCode.NO_ENDPOINT.of(
                            "this host has no address that other nodes can reach",
                            "add one, or run" + " `warren leave` and join with --endpoint HOST"));
        }
        String deafness = parts.gossip.deafness();
        if (parts.reconciler.problems().isEmpty() && deafness != null) {
            problems.add(
                    ProblemCode.GOSSIP_NOT_LISTENING.of(
                            "gossip does not listen on the node address: " + deafness,
                            "stop any program that uses its port"));
        }
        Stream.of(parts.clock.problem()).filter(Objects::nonNull).forEach(problems::add);
        problems.addAll(parts.report.shutToVxlan(parts.prober.shutToVxlan()));
        problems.addAll(UnequalTrust.sentences(parts.gossip.view()));
        Stream.of(parts.prober.relayProblem()).filter(Objects::nonNull).forEach(problems::add);
        if (parts.filter.missing().contains(NftFeature.MASQUERADE)) {
            problems.add(
                    ProblemCode.NAT_UNAVAILABLE.of(
                            NftFeature.MASQUERADE.absence(), "use a kernel that has it"));
        }
        problems.addAll(parts.names.problems());
        problems.addAll(parts.host.outdatedProcesses());
        problems.addAll(parts.tunnel.disputes());
        problems.addAll(parts.networks.problems());
        problems.addAll(parts.docker.problems());
        problems.addAll(parts.cni.problems());
        problems.addAll(parts.keyRotation.problems());
        problems.addAll(Mistaken.doubled(parts.gossip.view()));
        problems.addAll(clones());
        problems.addAll(parts.rejoiner.problems(apart));
        problems.addAll(parts.desk.problems());
        problems.addAll(parts.pendingDialer.problems());
        return parts.report.status(problems, count, parts.keyRotation.status());
    }

    /// Why peers do not answer: what this machine itself does to their packets comes first.
    private List<Finding> silence(Connections connections) {
        int port = parts.config.tunnelPort();
        List<Finding> problems = new ArrayList<>();
        parts.filter.drops().stream()
                .filter(ProblemCode.FIREWALL_DROPS_TUNNEL::matches)
                .forEach(problems::add);
        connections
                .problems(port)
                .forEach(line -> problems.add(split(ProblemCode.PEER_UNREACHABLE, line)));
        return problems;
    }

    private static Finding split(ProblemCode code, String line) {
        String[] halves = line.split("; ", 2);
        return code.of(halves[0], halves.length > 1 ? halves[1] : "run `warren doctor`");
    }

    private Set<NodeRecord> apart() {
        try {
            return parts.rejoiner.apart();
        } catch (IOException _) { // the next question to gossip fails too, and reports it
            return Set.of();
        }
    }

    private List<Finding> clones() {
        try {
            return Mistaken.cloned(parts.gossip.clones(), parts.gossip.view());
        } catch (IOException e) {
            return List.of(
                    ProblemCode.AGENT_STALLED.of(
                            "gossip does not answer: " + e.getMessage(), "restart the agent"));
        }
    }

    private List<Finding> routes() {
        try (Kernel kernel = parts.host.openKernel()) {
            return RouteChecks.problems(
                    kernel,
                    PolicyRules.prefixes(parts.node.cluster()),
                    parts.config.services().allowOverlap() || parts.files.isOverlapAllowed());
        } catch (IOException e) {
            return List.of(
                    ProblemCode.RECONCILE_FAILED.of(
                            "cannot read this host's routes: " + e.getMessage(),
                            "restart the agent"));
        }
    }
}
