// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.status.HostChecks;
import warren.agent.diagnostics.status.RouteLookup;
import warren.agent.diagnostics.why.resolve.Placements;
import warren.agent.machine.container.LinkFault;
import warren.agent.machine.container.Readiness;
import warren.agent.reconcile.gateway.DeviceChecks;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// What one node finds at its own end of a path. Pure.
///
/// @param local the findings of the node's local checks
/// @param nat describes the NAT between the node and others; null if there is none
public record EndFacts(
        List<Diagnosis> local,
        @Nullable String nat,
        List<RouteLookup> routes,
        List<ContainerState> containers,
        List<DeviceChecks.State> devices) {
    /// Limits the findings so that the response fits in one datagram.
    private static final int MAX_FINDINGS = 4;

    /// The subjects of the checks that report these problems. All others concern the "agent".
    private static final Map<String, ProblemCode> SUBJECTS =
            Map.of(
                    "firewall",
                    ProblemCode.FIREWALL_DROPS_TUNNEL,
                    "input",
                    ProblemCode.FIREWALL_DROPS_GOSSIP,
                    "forwarding",
                    ProblemCode.FIREWALL_DROPS_FORWARDING,
                    "route",
                    ProblemCode.ROUTE_CONFLICT,
                    "clock",
                    ProblemCode.CLOCK_BEHIND,
                    "container",
                    ProblemCode.CONTAINER_FIREWALL);

    /// A container as its own node sees it.
    ///
    /// @param up whether the container's interface exists and is up
    /// @param answers whether the container answers a ping from its own node
    /// @param cause why the container is silent; null if it answers, or if the cause is unknown
    public record ContainerState(
            String name,
            String address,
            String netns,
            boolean up,
            boolean answers,
            @Nullable Diagnosis cause,
            Readiness readiness) {
        String title() {
            return "container " + name + " (" + address + ")";
        }

        CheckResult readinessCheck() {
            String text = title() + " is " + readiness.label();
            return readiness == Readiness.READY
                    ? CheckResult.passed("readiness", text)
                    : CheckResult.inconclusive(
                            "readiness", text + ", so DNS prefers ready replicas");
        }

        public Diagnosis pause(String node) {
            return ProblemCode.CONTAINER_PAUSED
                    .of(title() + " is paused")
                    .because("the kernel still accepts connections, but no process serves them")
                    .fix(Placements.unpause(name, node));
        }

        public @Nullable Diagnosis finding() {
            if (cause != null) {
                return cause;
            }
            if (!up) {
                return ProblemCode.CONTAINER_DOWN
                        .of(title() + " has no working interface")
                        .fix("restart the container, or " + LinkFault.ATTACH_AGAIN);
            }
            return answers
                    ? null
                    : ProblemCode.CONTAINER_FIREWALL
                            .of(title() + " does not answer its own node")
                            .because("the container's interface is up, but pings get no reply")
                            .fix(
                                    "look for a rule in the container's own firewall that drops packets",
                                    "nsenter --net=" + ShellText.quote(netns) + " nft list ruleset")
                            .fix(
                                    "if the container only ignores pings, give `warren why` a TCP port")
                            .fix(
                                    "restart the container to restore its routes, or "
                                            + LinkFault.ATTACH_AGAIN);
        }
    }

    /// The problems that can affect the path. A node that cannot configure itself has wrong routes,
    /// and wrong routes silence containers, so only the first problem in that chain is reported.
    private List<Diagnosis> findings() {
        List<Diagnosis> found =
                new ArrayList<>(
                        local.stream()
                                .filter(it -> affectsPaths(it) || affectsDevices(it))
                                .limit(MAX_FINDINGS)
                                .toList());
        if (found.stream().allMatch(ProblemCode.FIREWALL_DROPS_TUNNEL::matches)) {
            Stream.of(
                            containers.stream()
                                    .filter(each -> !each.up || each.cause != null)
                                    .map(ContainerState::finding),
                            routes.stream().map(RouteLookup::finding),
                            containers.stream().map(ContainerState::finding),
                            devices.stream().map(DeviceChecks.State::finding))
                    .flatMap(each -> each)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(found::add);
        }
        return found;
    }

    private static boolean affectsPaths(Diagnosis finding) {
        if (ProblemCode.CONTAINER_DOWN.matches(finding)) {
            return false; // `containers` has the state of the containers on this path
        }
        ProblemCode.Impact impact = ProblemCode.impact(finding);
        return impact == ProblemCode.Impact.TUNNEL || impact == ProblemCode.Impact.CONTAINERS;
    }

    private boolean affectsDevices(Diagnosis finding) {
        return !devices.isEmpty()
                && (ProblemCode.DEVICES_FAILED.matches(finding)
                        || ProblemCode.FIREWALL_DROPS_DEVICES.matches(finding));
    }

    /// Drops that are not on the path, such as those of DNS queries.
    private static boolean isDrop(Diagnosis finding) {
        return ProblemCode.FIREWALL_DROPS_DNS.matches(finding)
                || ProblemCode.FIREWALL_DROPS_DEVICES.matches(finding)
                || ProblemCode.VXLAN_BLOCKED.matches(finding);
    }

    /// @param node the name of this node
    public List<CheckResult> checks(String node) {
        List<CheckResult> checks = new ArrayList<>();
        findings().forEach(each -> checks.add(CheckResult.failed(subject(each), each)));
        if (checks.isEmpty() && local.stream().noneMatch(EndFacts::isDrop)) {
            checks.add(CheckResult.passed("firewall", HostChecks.NO_DROPS));
        }
        for (RouteLookup each : routes) {
            if (each.finding() == null) {
                checks.add(
                        CheckResult.passed(
                                "route", each.address() + " is reached by " + each.expected()));
            }
        }
        if (nat != null) {
            checks.add(CheckResult.passed("NAT", nat));
        }
        for (ContainerState each : containers) {
            if (each.answers) {
                checks.add(CheckResult.passed("container", each.title() + " answers its own node"));
            }
            if (each.readiness == Readiness.PAUSED) {
                checks.add(CheckResult.failed("readiness", each.pause(node)));
            } else if (each.answers) {
                checks.add(each.readinessCheck());
            }
        }
        for (DeviceChecks.State each : devices) {
            if (each.finding() == null) { // version 0.3.0 looks for a step about a container
                checks.add(CheckResult.passed("container", each.connected()));
            }
        }
        return checks;
    }

    private static String subject(Diagnosis finding) {
        return SUBJECTS.entrySet().stream()
                .filter(it -> it.getValue().matches(finding))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("agent");
    }

    /// Whether a container or device on the path responds to this node.
    public boolean anyResponds() {
        return containers.stream().anyMatch(ContainerState::answers)
                || devices.stream().anyMatch(it -> it.finding() == null);
    }
}
