// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.CheckResult;
import warren.agent.diagnostics.DuplicateNodes;
import warren.agent.diagnostics.Steps;
import warren.agent.diagnostics.TrustMismatches;
import warren.agent.firewall.NftFeature;
import warren.agent.kernel.Conntrack;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;

/// The local health checks: collects the problems of each part of a node. They send nothing and
/// start no process. Thread-safe.
final class NodeHealth {
    private final NodeParts parts;
    private volatile @Nullable Finding stateProblem;
    private volatile @Nullable Finding metricsProblem;

    NodeHealth(NodeParts parts) {
        this.parts = parts;
    }

    void setStateProblem(@Nullable Finding problem) {
        stateProblem = problem;
    }

    void setMetricsProblem(@Nullable Finding problem) {
        metricsProblem = problem;
    }

    /// Likely root causes come first.
    List<CheckResult> check() {
        return List.of(
                CheckResult.of("state", "the state directory is writable", stateProblem),
                new CheckResult(
                        "agent",
                        "links, routes and peers are in place; WireGuard: "
                                + parts.host.tunnel().kind(),
                        agent()),
                new CheckResult(
                        "member", "no conflicts of secrets, keys, names or versions", membership()),
                CheckResult.of(
                        "endpoint",
                        "this host advertises " + parts.gossip.view().own().content().endpoints(),
                        endpoint()),
                new CheckResult(
                        "routes", "no other route takes overlay traffic", parts.routes.problems()),
                new CheckResult("firewall", Steps.NO_DROPS, firewall()),
                conntrack(),
                CheckResult.of("clock", "has not gone back", parts.clock.problem()),
                new CheckResult("paths", "no problems with relaying or trusted LANs", paths()),
                new CheckResult(
                        "containers", "no problems with engines, networks or names", containers()));
    }

    private List<Finding> agent() {
        List<Finding> found = new ArrayList<>(parts.reconciler.problems());
        String listenError = parts.gossip.listenError();
        if (found.isEmpty() && listenError != null) {
            found.add(
                    ProblemCode.GOSSIP_NOT_LISTENING.of(
                            "gossip does not listen on the node address: " + listenError,
                            "stop any program that uses its port"));
        }
        found.addAll(parts.host.outdatedProcesses());
        Stream.ofNullable(metricsProblem).forEach(found::add);
        return found;
    }

    private List<Finding> membership() {
        List<Finding> found = new ArrayList<>();
        try {
            found.addAll(parts.rejoiner.problems(parts.rejoiner.apart()));
            found.addAll(DuplicateNodes.sameIdentity(parts.gossip.clones(), parts.gossip.view()));
            found.addAll(parts.report.formatProblems());
        } catch (IOException e) {
            found.add(
                    ProblemCode.AGENT_STALLED.of(
                            "gossip does not answer: " + e.getMessage(), "restart the agent"));
        }
        found.addAll(parts.tunnel.disputes());
        found.addAll(parts.keyRotation.problems());
        found.addAll(DuplicateNodes.sameName(parts.gossip.view()));
        found.addAll(parts.joinServer.problems());
        found.addAll(parts.pendingDialer.problems());
        return found;
    }

    private @Nullable Finding endpoint() {
        return parts.reconciler.isReachable()
                ? null
                : ProblemCode.NO_ENDPOINT.of(
                        "this host has no address that other nodes can reach",
                        "bring its network link up, add an address, or set one with `warren endpoint --set HOST`");
    }

    private List<Finding> firewall() {
        List<Finding> found = new ArrayList<>(parts.filter.drops());
        if (parts.filter.missing().contains(NftFeature.MASQUERADE)) {
            found.add(
                    ProblemCode.NAT_UNAVAILABLE.of(
                            NftFeature.MASQUERADE.absence(), "use a kernel that has it"));
        }
        return found;
    }

    private CheckResult conntrack() {
        try {
            Conntrack table = parts.host.conntrack();
            return CheckResult.of("conntrack", "the table is not full", table.problem());
        } catch (IOException e) {
            return CheckResult.of("conntrack", "not checked: " + e.getMessage(), null);
        }
    }

    private List<Finding> paths() {
        List<Finding> found = new ArrayList<>(TrustMismatches.findings(parts.gossip.view()));
        List<Finding> blocked = parts.report.vxlanBlocked(parts.prober.vxlanBlocked());
        if (!blocked.isEmpty() && !ProblemCode.VXLAN_BLOCKED.isIn(parts.filter.drops())) {
            found.addAll(blocked);
        }
        Stream.ofNullable(parts.prober.relayProblem()).forEach(found::add);
        return found;
    }

    private List<Finding> containers() {
        return Stream.of(
                        parts.docker.markerProblems(parts.reconciler.attached()),
                        parts.docker.problems(),
                        parts.cni.problems(),
                        parts.networks.problems(),
                        parts.names.problems())
                .flatMap(List::stream)
                .toList();
    }
}
