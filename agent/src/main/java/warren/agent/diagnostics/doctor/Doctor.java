// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.status.HealthAssessor;
import warren.agent.diagnostics.status.HealthReport;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.diagnostics.status.RestrictedNetworks;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.EndInspector;
import warren.agent.machine.device.Device;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.gateway.DeviceChecks;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.ContainerStatus;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.FastPathStatus;
import warren.control.PathSide;
import warren.control.PeerCount;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.paths.TunnelMtu;
import warren.tunnel.confine.PrivilegeNote;
import warren.tunnel.relay.RelayOptions;

/// Reports every health check, and adds the tests that are too expensive for `status`. Changes
/// nothing. Thread-safe; blocks for some seconds, or longer for a slow entry point.
public record Doctor(
        NodeCore core,
        Names names,
        DiagnosticClient client,
        HealthAssessor health,
        Supplier<FastPathStatus> fastPath,
        DeviceChecks devices,
        EntryPointCheck entryPoint,
        Supplier<@Nullable CheckResult> docker) {
    /// How many members are asked how they see this node.
    private static final int SAMPLED_PEERS = 3;

    /// How long after the request `doctor` stops waiting for the entry point. The clients of all
    /// releases wait only 20 s for the report.
    private static final Duration ENTRY_POINT_DEADLINE = Duration.ofSeconds(17);

    public DoctorResult run() {
        long deadlineNanos = core.host().nanoTime() + ENTRY_POINT_DEADLINE.toNanos();
        HealthReport healthReport = health.reassess();
        DoctorReport report = new DoctorReport(map().own().name());
        healthReport.local().forEach(report::add);
        PeerCount count = healthReport.count();
        String peers = count.connected() + " of " + count.total() + " peers connected";
        report.add(new CheckResult("peers", peers, count.connected() > 0, healthReport.remote()));
        // A problem that stops the tunnel would fail these tests too, and they would name a false
        // cause.
        if (CheckResult.findingsOf(healthReport.local()).stream()
                .noneMatch(each -> ProblemCode.impact(each) == ProblemCode.Impact.TUNNEL)) {
            Supplier<CheckResult> entryPointResult = startEntryPointTest(report, deadlineNanos);
            test(report);
            if (entryPointResult != null) {
                report.add(entryPointResult.get());
            }
        }
        privileges().forEach(report::add);
        Stream.ofNullable(docker.get()).forEach(report::add);
        return report.finish("this host and its network meet Warren's requirements");
    }

    /// Names the running processes that could not give up their privileges.
    private List<CheckResult> privileges() {
        List<String> notes;
        try {
            notes = PrivilegeNote.readAll(core.config().runDirectory());
        } catch (IOException e) {
            notes = List.of("cannot tell whether a process runs as root: " + e.getMessage());
        }
        return notes.stream().map(it -> CheckResult.inconclusive("privileges", it)).toList();
    }

    /// @return null if this node is not an entry point, or the report already says why it fails
    private @Nullable Supplier<CheckResult> startEntryPointTest(
            DoctorReport report, long deadlineNanos) {
        WebSocketUrl url = map().own().entryPoint();
        boolean broken =
                report.has(ProblemCode.JOIN_PORT_IN_USE)
                        || report.has(ProblemCode.WEBSOCKET_FAILED);
        return url == null || broken ? null : entryPoint.start(url, deadlineNanos);
    }

    private void test(DoctorReport report) {
        if (!report.has(ProblemCode.RULESET_OUTDATED)) {
            report.testNftables(core.filter());
        }
        List<Member> sampled = client.connected().stream().limit(SAMPLED_PEERS).toList();
        // This request comes first, because it also measures the round trips.
        List<PathSide> sides =
                client
                        .requestAll(
                                sampled,
                                new Request.Side(map().own().id(), null, null),
                                DiagnosticClient.REQUEST_TIMEOUT)
                        .stream()
                        .map(DiagnosticClient.Response::body)
                        .toList();
        long nowMillis = core.host().instant().toEpochMilli();
        if (!report.has(ProblemCode.JOIN_PORT_IN_USE)) {
            testJoinPort(report, map());
        }
        for (PathSide side : sides) {
            long ahead = side.clockMillis() - nowMillis;
            Diagnosis skew = PathFaults.skew(side.node(), ahead);
            report.add(CheckResult.of("clock", "in sync with " + side.node(), skew));
        }
        for (Member peer : sampled) {
            Diagnosis slow = PathFaults.slow(peer.record().name(), client.roundTrip(peer));
            if (slow != null) {
                report.addTest(CheckResult.of("latency", "", slow));
            }
        }
        report.add(nat(map()));
        if (!report.has(ProblemCode.ROUTE_CONFLICT)) {
            vxlan(map()).forEach(report::addTest);
        }
        report.add(mtu(map()));
        FastPathStatus fast = fastPath.get();
        boolean asConfigured = fast.active() || fast.mode().equals("off");
        report.add(new CheckResult("fast path", fast.summary(), asConfigured, List.of()));
        List<Device> all = map().local().devices().stream().filter(Device::isFirst).toList();
        if (!all.isEmpty()) {
            report.add(devices.port(all));
        }
        if (!report.has(ProblemCode.FIREWALL_DROPS_DNS)) {
            names.check().forEach(report::addTest);
        }
    }

    /// Members in restricted networks are asked only if no other member is connected.
    private void testJoinPort(DoctorReport report, NetworkMap now) {
        List<Member> connected = client.connected();
        List<Member> preferred =
                connected.stream().filter(it -> !RestrictedNetworks.isRestricted(now, it)).toList();
        List<Member> candidates = preferred.isEmpty() ? connected : preferred;
        List<Member> asked = candidates.stream().limit(SAMPLED_PEERS).toList();
        boolean restricted = RestrictedNetworks.isRestricted(now);
        // A member's own test of this node takes another round trip.
        Duration test =
                asked.stream()
                        .map(client::roundTrip)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO);
        var knock = new Request.Knock(now.own().id(), restricted);
        List<CheckResult> attempts =
                client
                        .requestAll(asked, knock, DiagnosticClient.REQUEST_TIMEOUT.plus(test))
                        .stream()
                        .map(it -> CheckResult.of(it.body().step(), it.body().diagnosis()))
                        .toList();
        JoinPortCheck.interpret(now.own().name(), attempts, restricted || preferred.isEmpty())
                .forEach(report::addTest);
    }

    /// Whether this node is behind a NAT, and if so which members relay for it.
    private CheckResult nat(NetworkMap now) {
        String entryPoints = String.join(" and ", RestrictedNetworks.entryPointsInUse(now));
        if (!entryPoints.isEmpty()) {
            String reason =
                    core.config().get(Settings.TRANSPORT) == Settings.Transport.WEBSOCKET
                            ? "is switched off by `transport = websocket`"
                            : "does not carry the tunnel to " + entryPoints;
            return CheckResult.inconclusive(
                    "UDP", reason + ", so traffic uses WebSocket, which is slower");
        }
        String nat = EndInspector.nat(now.paths());
        if (nat == null) {
            return client.connected().isEmpty()
                    ? CheckResult.inconclusive("NAT", "no other node to test with")
                    : CheckResult.passed("NAT", "no peer sees this node behind a NAT");
        }
        String relays =
                now.view().members().stream()
                        .map(Member::id)
                        .filter(now.own().content().relays()::contains)
                        .map(now::name)
                        .collect(Collectors.joining(" and "));
        return relays.isEmpty()
                ? CheckResult.inconclusive(
                        "NAT",
                        nat
                                + "; it has no relay, which peers behind NAT may need; open UDP "
                                + RelayOptions.PORT
                                + " on a node that all nodes can reach")
                : CheckResult.passed(
                        "NAT", nat + "; if hole punching fails, traffic is relayed by " + relays);
    }

    /// Whether VXLAN reaches the peers for which it is selected.
    private List<CheckResult> vxlan(NetworkMap now) {
        List<Member> near =
                client.connected().stream()
                        .filter(it -> now.usesVxlan(it.id()))
                        .limit(SAMPLED_PEERS)
                        .toList();
        var echo = new Request.Echo();
        List<CheckResult> results = new ArrayList<>();
        for (var response : client.requestAll(near, echo, DiagnosticClient.REQUEST_TIMEOUT)) {
            String name = response.sender().record().name();
            Diagnosis blocked = ConnectionProblems.vxlanBlocked(now.own().name(), name);
            Diagnosis problem = isReached(response) ? null : blocked;
            results.add(CheckResult.of("UDP 4789", "VXLAN reaches " + name, problem));
        }
        return results;
    }

    /// Pings the responding node's overlay address, which is routed like a container's address.
    private boolean isReached(DiagnosticClient.Response<ContainerStatus> response) {
        try {
            String address = response.body().address();
            return address.isEmpty()
                    || client.answersPing(
                            response.sender(),
                            IpAddress.parse(address),
                            DiagnosticClient.PING_TIMEOUT);
        } catch (IllegalArgumentException _) {
            return true; // a malformed address proves nothing
        }
    }

    private CheckResult mtu(NetworkMap now) {
        List<NodeId> connected = client.connected().stream().map(Member::id).toList();
        if (connected.isEmpty()) {
            return CheckResult.inconclusive("MTU", "there is no path to measure");
        }
        NodeId narrowest = Collections.min(connected, Comparator.comparingInt(now::mtu));
        int mtu = now.mtu(narrowest);
        String path = "the path MTU to " + now.name(narrowest) + " is " + mtu + " bytes";
        Diagnosis small = smallMtu(now.name(narrowest), mtu);
        return CheckResult.of(
                "MTU",
                path + (connected.size() > 1 ? ", the lowest of all paths" : ""),
                mtu < TunnelMtu.MIN ? small : null);
    }

    private NetworkMap map() {
        return core.map().get();
    }

    static Diagnosis smallMtu(String peer, int mtu) {
        return ProblemCode.MTU_TOO_SMALL
                .of("the path MTU to " + peer + " is " + mtu + " bytes in the tunnel")
                .because("that is too small for IPv6, so packets are fragmented")
                .fix("raise the underlay MTU to at least 1360 (1280 for IPv6 plus tunnel headers)");
    }
}
