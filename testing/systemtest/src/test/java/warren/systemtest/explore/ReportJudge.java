// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import warren.control.Explanation;
import warren.control.Finding;

/// Judges one round of `status`, `why` and `doctor` against the model and the observed traffic.
final class ReportJudge {
    private final World world;
    private final Reports reports;
    private final Blame blame;
    private final Connectivity paths;
    private final Exemptions exemptions;
    private final Map<String, List<Finding>> status = new LinkedHashMap<>();
    private final Set<Violation> violations = new LinkedHashSet<>();

    private ReportJudge(World world, Reports reports, Exemptions exemptions) {
        this.world = world;
        this.reports = reports;
        this.exemptions = exemptions;
        blame = new Blame(world);
        paths = new Connectivity(world);
    }

    /// @param traffic the latest attempt of each pair whose result is steady
    static List<Violation> judge(World world, Reports reports, List<Timeline.Attempt> traffic) {
        return judge(world, reports, traffic, new Exemptions(world));
    }

    /// @param exemptions receives the exceptions that applied
    static List<Violation> judge(
            World world, Reports reports, List<Timeline.Attempt> traffic, Exemptions exemptions) {
        ReportJudge judge = new ReportJudge(world, reports, exemptions);
        world.nodes().forEach(node -> judge.judgeNode(node.name()));
        // `why` takes seconds, so it runs for one flow of each kind between two nodes.
        Set<List<Object>> kinds = new HashSet<>();
        for (Timeline.Attempt attempt : traffic) {
            Flow flow = attempt.flow();
            if (kinds.add(
                    List.of(
                            Set.copyOf(flow.nodes()),
                            attempt.result(),
                            flow.from().isDevice() || flow.to().isDevice()))) {
                judge.judgeFlow(flow, attempt.result());
            }
        }
        return List.copyOf(judge.violations);
    }

    private void judgeNode(String node) {
        if (world.isFaultless()) {
            List<Finding> findings = reports.status(node);
            findings.stream()
                    .filter(it -> !blame.holdsWithoutFault(node, it))
                    .forEach(
                            it ->
                                    add(
                                            Violation.Rule.UNHEALTHY,
                                            it.code(),
                                            "status on " + node + ": " + it.line()));
            status.put(node, findings);
            noteExemptions(node, findings);
            judgeDoctor(node);
        } else if (isJudged(node)) {
            status.put(node, reports.status(node));
            audit("status", node, status.get(node));
            status.get(node).stream()
                    .filter(it -> blame.reportsAbsence(node, it))
                    .forEach(it -> violations.add(MemberJudge.absenceReported(node, it)));
        }
    }

    private void judgeDoctor(String node) {
        Explanation doctor = reports.doctor(node);
        noteExemptions(node, doctor.findings());
        boolean justified =
                !doctor.findings().isEmpty()
                        && doctor.findings().stream()
                                .allMatch(it -> blame.holdsWithoutFault(node, it));
        if (!doctor.good() && !justified) {
            add(
                    Violation.Rule.UNHEALTHY,
                    cause(doctor),
                    "doctor on "
                            + node
                            + ": "
                            + doctor.verdict()
                            + " "
                            + doctor.findings().stream().map(Finding::cause).toList());
        }
    }

    private void judgeFlow(Flow flow, Timeline.Result result) {
        if (result == Timeline.Result.PASSED) {
            if (paths.supports(flow) && flow.nodes().stream().allMatch(this::isJudged)) {
                Explanation why = why(flow);
                boolean losesIpv6 =
                        cause(why).equals("mtu-black-hole") && paths.isTooSmallForIpv6(flow);
                if (losesIpv6) {
                    exemptions.add(Exemption.SMALL_MTU, flow);
                } else if (!why.good()) {
                    add(
                            Violation.Rule.FALSE_BLAME,
                            cause(why),
                            flow + " works, but why says: " + why.verdict());
                }
            }
        } else if (!world.faults().isEmpty() && flow.nodes().stream().anyMatch(this::isJudged)) {
            requireReport(flow);
            if (!isUntestable(flow) && !isUntestable(flow.reversed())) {
                requireExplanation(flow, result);
            } else {
                exemptions.add(Exemption.DEVICE_ISOLATED, flow);
            }
        }
    }

    private void requireReport(Flow flow) {
        if (flow.ends().stream().anyMatch(this::looksSwitchedOff)) {
            exemptions.add(Exemption.DEVICE_OFF, flow);
            return;
        }
        if (missesOnlyEphemeralPeer(flow)) {
            exemptions.add(Exemption.EPHEMERAL_UNREACHABLE, flow);
            return;
        }
        List<String> codes =
                flow.nodes().stream()
                        .flatMap(node -> status.getOrDefault(node, List.of()).stream())
                        .map(Finding::code)
                        .toList();
        Optional<String> required = blame.requiredCode(flow);
        if (!required.map(codes::contains).orElse(!codes.isEmpty())) {
            add(
                    Violation.Rule.UNREPORTED,
                    required.orElse(""),
                    flow + " fails, and status at its ends reports " + codes);
        }
    }

    /// Whether the two nodes have lost each other, and each end that is judged has lost an
    /// ephemeral node. An ephemeral node must still report that it has lost a permanent one.
    private boolean missesOnlyEphemeralPeer(Flow flow) {
        boolean intact =
                flow.nodes().stream().allMatch(world::agentRuns)
                        && paths.connects(flow.from().node(), flow.to().node());
        return !intact
                && flow.nodes().size() == 2
                && Stream.of(flow, flow.reversed())
                        .filter(it -> isJudged(it.from().node()))
                        .allMatch(it -> world.node(it.to().node()).isEphemeral());
    }

    /// One end suffices: a node that hears nothing cannot tell on which side the fault is.
    private void requireExplanation(Flow flow, Timeline.Result result) {
        List<String> verdicts = new ArrayList<>();
        boolean located = false;
        boolean unknown = false;
        for (Flow direction : List.of(flow, flow.reversed())) {
            String node = direction.from().node();
            if (isJudged(node) && new Policy(world).allows(direction) && !isNew(direction.to())) {
                // A device that only sends need not answer pings. If the other end cannot be asked,
                // the gateway is asked about the device as a target instead.
                Workload from = direction.from();
                boolean onlyGateway = looksSwitchedOff(from) && !isJudged(direction.to().node());
                Explanation why = why(onlyGateway ? new Flow(from, from) : direction);
                if (onlyGateway) {
                    exemptions.add(Exemption.DEVICE_SILENT, flow);
                }
                verdicts.add(why.verdict());
                unknown |= why.findings().stream().anyMatch(Blame::hasUnknownCause);
                // A rule whose client is unconfirmed refuses only connections to its container.
                boolean mayWork =
                        result == Timeline.Result.LOOKUP_FAILED
                                || (!direction.equals(flow) && !flow.to().allow().isEmpty());
                located |=
                        (!why.good() || mayWork)
                                && why.findings().stream().anyMatch(it -> blame.locates(node, it));
                located |= explainsExpiry(direction, why);
                if (cause(why).equals("peer-unreachable")
                        && !world.node(node).usesUdp()
                        && !paths.reachesEntryPoint(world.node(node))) {
                    add(
                            Violation.Rule.UNEXPLAINED,
                            "entry-point",
                            node + " reaches no entry point, but why says: " + why.verdict());
                }
            } else if (isJudged(node)) {
                if (isNew(direction.to())) {
                    exemptions.add(Exemption.NEW_CONTAINER, flow);
                }
                located |= status.get(node).stream().anyMatch(it -> blame.locates(node, it));
            }
        }
        if (!located && !verdicts.isEmpty()) {
            add(
                    Violation.Rule.UNEXPLAINED,
                    unknown ? "unknown-cause" : "",
                    flow + " fails, but why says: " + verdicts);
        }
    }

    /// Once a node has expired, its addresses are free, and `why` can say no more than that.
    private boolean explainsExpiry(Flow flow, Explanation why) {
        return why.verdict().contains("no node owns")
                && new Expiry(world).mayHaveExpired(flow.from().node(), flow.to().node());
    }

    private Explanation why(Flow flow) {
        Explanation why = reports.why(flow);
        if (!world.isFaultless()) {
            audit("why", flow.from().node(), why.findings());
        }
        return why;
    }

    private void noteExemptions(String node, List<Finding> findings) {
        findings.stream()
                .flatMap(it -> blame.exemption(node, it).stream())
                .forEach(it -> exemptions.add(it, node));
    }

    private void audit(String command, String node, List<Finding> findings) {
        noteExemptions(node, findings);
        findings.stream()
                .filter(it -> !blame.justifies(node, it))
                .forEach(
                        it ->
                                add(
                                        Violation.Rule.FALSE_BLAME,
                                        it.code(),
                                        command + " on " + node + ": " + it.line()));
    }

    /// A device whose packets never reach its gateway is no problem of the gateway.
    private boolean looksSwitchedOff(Workload workload) {
        return workload.isDevice()
                && !paths.isAttached(workload)
                && !world.has(workload.node(), FaultKind.TAKE_DEVICE_PORT);
    }

    /// A gateway cannot ping a device on an isolated network, whose handshakes may still pass. Only
    /// a real attempt from a container tests such a device.
    private boolean isUntestable(Flow flow) {
        return looksSwitchedOff(flow.to())
                && !flow.to().networks().contains("default")
                && !(isJudged(flow.from().node()) && new Verdicts(world).canEnter(flow.from()));
    }

    /// The other side of a partition has not heard of a container that was attached during it.
    private boolean isNew(Workload workload) {
        return world.recent().stream().anyMatch(step -> step.subject().equals(workload.name()));
    }

    private boolean isJudged(String node) {
        return world.agentRuns(node) && !world.isEvicted(node);
    }

    private static String cause(Explanation explanation) {
        return explanation.good() || explanation.findings().isEmpty()
                ? ""
                : explanation.findings().getFirst().code();
    }

    private void add(Violation.Rule rule, String detail, String text) {
        violations.add(new Violation(rule, detail, text));
    }
}
