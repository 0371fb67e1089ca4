// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.HostNetwork;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.ContainerStatus;
import warren.control.Explanation;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PathSide;
import warren.control.PeerCount;
import warren.control.Step;
import warren.net.IpAddress;
import warren.tunnel.relay.RelayOptions;

/// Reports every health check, and adds the tests that are too expensive for `status`. Changes
/// nothing. Thread-safe; blocks for some seconds.
final class Doctor {
    /// How many members are asked how they see this node.
    private static final int SAMPLED_PEERS = 3;

    private final Diagnostics.Parts parts;
    private final DiagnosticClient client;
    private final Health health;

    Doctor(Diagnostics.Parts parts, DiagnosticClient client, Health health) {
        this.health = health;
        this.parts = parts;
        this.client = client;
    }

    Explanation run() throws IOException {
        String here = parts.gossip().view().own().name();
        Assessment assessment = health.reassess();
        DoctorReport report = new DoctorReport(here);
        assessment.local().forEach(report::add);
        PeerCount count = assessment.count();
        String connected = count.connected() + " of " + count.total() + " peers connected";
        if (assessment.remote().isEmpty() && count.connected() == 0) {
            report.note(Step.unknown(here, "peers", connected));
        } else {
            report.add(new CheckResult("peers", connected, assessment.remote()));
        }
        // A problem that stops the tunnel would fail these tests too, and they would name a false
        // cause.
        if (CheckResult.findingsOf(assessment.local()).stream()
                .noneMatch(each -> ProblemCode.impact(each) == ProblemCode.Impact.TUNNEL)) {
            test(report);
        }
        return report.finish("this host and its network meet Warren's requirements");
    }

    private void test(DoctorReport report) {
        String here = report.node();
        if (!report.has(ProblemCode.RULESET_OUTDATED)) {
            NftablesCheck.run(parts.filter(), report);
        }
        List<Member> sampled = client.connected().stream().limit(SAMPLED_PEERS).toList();
        if (!report.has(ProblemCode.JOIN_PORT_IN_USE)) {
            boolean nat = parts.reconciler().paths().nat() != null;
            request(sampled, Ask.KNOCK, nat ? null : DiagnosticHandler.NO_NAT, Step.class)
                    .forEach(step -> report.add(ProblemCode.JOIN_PORT_BLOCKED, step));
        }
        for (PathSide side : request(sampled, Ask.SIDE, null, PathSide.class)) {
            report.add(
                    CheckResult.of(
                            "clock",
                            "in sync with " + side.node(),
                            Diagnosis.skew(
                                    side.node(),
                                    side.clockMillis() - parts.host().instant().toEpochMilli())));
        }
        report.note(nat(here));
        if (!report.has(ProblemCode.ROUTE_CONFLICT)) {
            vxlan(here).forEach(step -> report.add(ProblemCode.VXLAN_BLOCKED, step));
        }
        report.add(ProblemCode.MTU_TOO_SMALL, mtu(here));
        if (!report.has(ProblemCode.FIREWALL_DROPS_DNS)) {
            parts.dns().get().forEach(step -> report.add(ProblemCode.DNS_FAILED, step));
        }
    }

    /// @param problem null if all is well
    private static Step step(String node, String about, @Nullable String problem, String fine) {
        return problem == null ? Step.good(node, about, fine) : Step.bad(node, about, problem);
    }

    /// Asks other members about this node.
    private <T extends Record & Message> List<T> request(
            List<Member> members, Ask ask, @Nullable String target, Class<T> type) {
        MemberQuestion request =
                MemberQuestion.about(ask, parts.gossip().view().own().id().toString(), target);
        List<T> answers = new ArrayList<>();
        for (DiagnosticClient.Response response :
                client.requestAll(members, request, PathExplainer.REQUEST_TIMEOUT)) {
            try {
                answers.add(Message.read(type, response.json()));
            } catch (IOException _) {
                // A member of another version has no say.
            }
        }
        return answers;
    }

    /// Whether a NAT stands between this node and others, and who forwards to it then.
    private Step nat(String here) {
        String nat = LocalChecks.nat(parts.reconciler().paths());
        if (nat == null) {
            return client.connected().isEmpty()
                    ? Step.unknown(here, "NAT", "no other node to test with")
                    : Step.good(here, "NAT", "no peer sees this node behind a NAT");
        }
        List<NodeId> relays = parts.gossip().view().own().content().relays();
        String names =
                parts.gossip().view().members().stream()
                        .filter(member -> relays.contains(member.id()))
                        .map(member -> member.record().name())
                        .collect(Collectors.joining(" and "));
        String seen = nat + "; ";
        return names.isEmpty()
                ? Step.unknown(
                        here,
                        "NAT",
                        seen
                                + "it has no relay, which peers behind NAT may need; open UDP "
                                + RelayOptions.PORT
                                + " on a node that all nodes can reach")
                : Step.good(
                        here,
                        "NAT",
                        seen + "if hole punching fails, traffic is relayed by " + names);
    }

    /// Whether VXLAN gets through, where it is in use.
    private List<Step> vxlan(String here) {
        List<Member> near =
                client.connected().stream()
                        .filter(
                                member ->
                                        parts.reconciler()
                                                .selectedPaths()
                                                .isUnencrypted(member.id()))
                        .limit(SAMPLED_PEERS)
                        .toList();
        MemberQuestion echo = MemberQuestion.about(Ask.ECHO, "", null);
        List<Step> steps = new ArrayList<>();
        for (DiagnosticClient.Response response :
                client.requestAll(near, echo, PathExplainer.REQUEST_TIMEOUT)) {
            String name = response.sender().record().name();
            steps.add(
                    step(
                            here,
                            "UDP 4789",
                            isReached(response)
                                    ? null
                                    : "VXLAN to "
                                            + name
                                            + " is blocked; open the port between the nodes, or run `warren trust"
                                            + " SUBNET --remove`",
                            "VXLAN reaches " + name));
        }
        return steps;
    }

    /// Whether the node's address in the overlay network answers, which goes the way of containers.
    private boolean isReached(DiagnosticClient.Response response) {
        try {
            String address = Message.read(ContainerStatus.class, response.json()).address();
            return address.isEmpty()
                    || parts.host()
                            .isAnswering(IpAddress.parse(address), PathExplainer.PING_TIMEOUT);
        } catch (IOException | IllegalArgumentException _) {
            return true; // a member of another version, which says nothing
        }
    }

    private Step mtu(String here) {
        Member narrowest =
                client.connected().stream()
                        .min(
                                Comparator.comparingInt(
                                        it -> parts.reconciler().selectedPaths().mtu(it.id())))
                        .orElse(null);
        if (narrowest == null) {
            return Step.unknown(here, "MTU", "there is no path to measure");
        }
        int mtu = parts.reconciler().selectedPaths().mtu(narrowest.id());
        String path = "the path MTU to " + narrowest.record().name() + " is " + mtu + " bytes";
        return step(
                here,
                "MTU",
                mtu < HostNetwork.MIN_MTU
                        ? path
                                + " in the tunnel, too small for IPv6, so packets are fragmented; raise"
                                + " the underlay MTU to 1360 or more"
                        : null,
                path + (client.connected().size() > 1 ? ", the lowest of all paths" : ""));
    }
}
