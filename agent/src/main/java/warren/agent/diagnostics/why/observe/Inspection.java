// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.PreviousRelease;
import warren.agent.diagnostics.status.HealthReport;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.diagnostics.status.PeerEvidence;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.control.Diagnosis;
import warren.control.PathSide;

/// What the nodes at both ends report about a path, whatever the port. Pure.
///
/// @param silence why the destination's node does not answer, as `warren status` explains it; null
///     if that node is healthy
/// @param connected whether the tunnel to the destination's node carries packets
/// @param unasked why the node at one end has not checked that end; null if both nodes have
/// @param faults the problems at either end that can stop the connection, the likeliest first
/// @param others the problems on the path that cannot stop the connection
/// @param unrelated all problems of this node
public record Inspection(
        @Nullable Diagnosis silence,
        boolean connected,
        @Nullable Diagnosis unasked,
        List<Diagnosis> faults,
        List<Diagnosis> others,
        List<Diagnosis> unrelated,
        List<CheckResult> checks) {
    /// For a connection whose outcome is clear without an inspection.
    public static final Inspection WORKING =
            new Inspection(null, true, null, List.of(), List.of(), List.of(), List.of());

    /// The problems that stop only traffic between nodes.
    private static final Set<ProblemCode> BETWEEN_NODES =
            Set.of(
                    ProblemCode.EVICTED,
                    ProblemCode.FIREWALL_DROPS_GOSSIP,
                    ProblemCode.FIREWALL_DROPS_TUNNEL,
                    ProblemCode.GOSSIP_NOT_LISTENING,
                    ProblemCode.NO_ENDPOINT,
                    ProblemCode.NO_ENTRY_POINT,
                    ProblemCode.NO_UNDERLAY_ROUTE,
                    ProblemCode.SECRET_OUTDATED);

    /// The state of a path that does not leave this node.
    ///
    /// @param crossesUnderlay whether one end is a device
    static Inspection local(
            Connection connection,
            PathSide own,
            HealthReport health,
            boolean exists,
            boolean crossesUnderlay) {
        List<Diagnosis> faults =
                exists
                        ? blocking(connection, own.diagnoses().stream())
                                .filter(
                                        it ->
                                                crossesUnderlay
                                                        || BETWEEN_NODES.stream()
                                                                .noneMatch(
                                                                        code -> code.matches(it)))
                                .toList()
                        : List.of(ConnectionProblems.missing(connection.to()));
        return new Inspection(
                null, true, null, faults, List.of(), health.findings(), CheckResult.of(own));
    }

    /// @param detour why the path is not direct; empty if it is, or if no reason is known
    public static Inspection remote(
            Connection connection,
            PathSide own,
            HealthReport health,
            PeerEvidence peer,
            List<Diagnosis> detour) {
        PathSide remote = peer.remote();
        boolean inspected = remote != null && !peer.has(PeerEvidence.Fact.REPORT_FORWARDED);
        List<Diagnosis> atEnds =
                Stream.concat(own.diagnoses().stream(), peer.remoteFindings().stream()).toList();
        List<Diagnosis> faults = new ArrayList<>(blocking(connection, atEnds.stream()).toList());
        List<Diagnosis> others = new ArrayList<>(atEnds);
        others.removeIf(it -> !ProblemCode.FIREWALL_DROPS_NDP.matches(it));
        List<CheckResult> checks = new ArrayList<>(CheckResult.of(own));
        if (remote != null) {
            if (inspected
                    && faults.isEmpty()
                    && !connection.to().isNode()
                    && !PreviousRelease.targetResponds(remote)) {
                faults.add(ConnectionProblems.missing(connection.to()));
            }
            Diagnosis skew = PathFaults.skew(peer.name(), remote.clockMillis() - own.clockMillis());
            Stream.ofNullable(skew).forEach(others::add);
            checks.addAll(CheckResult.of(remote));
            checks.add(CheckResult.of("clock", "the clocks agree", skew));
        }
        others.addAll(detour);
        checks.add(
                peer.isConnected()
                        ? CheckResult.passed("tunnel", peer.name() + " answers through the tunnel")
                        : CheckResult.symptom(
                                "tunnel", peer.name() + " does not answer through the tunnel"));
        return new Inspection(
                health.causes().get(peer.id()),
                peer.isConnected(),
                inspected ? null : ConnectionProblems.uninspected(connection.to()),
                faults,
                others,
                health.findings(),
                checks);
    }

    /// Drops at the tunnel's port count only as the cause of a silent peer, and IPv4 needs no
    /// neighbour discovery.
    private static Stream<Diagnosis> blocking(Connection connection, Stream<Diagnosis> found) {
        return found.filter(it -> !ProblemCode.FIREWALL_DROPS_TUNNEL.matches(it))
                .filter(
                        it ->
                                !connection.address().isV4()
                                        || !ProblemCode.FIREWALL_DROPS_NDP.matches(it));
    }

    /// Whether both nodes have checked their ends, and found nothing that stops the connection.
    boolean isInOrder() {
        return connected && silence == null && unasked == null && faults.isEmpty();
    }

    Inspection withFault(@Nullable Diagnosis fault) {
        List<Diagnosis> all = Stream.concat(faults.stream(), Stream.ofNullable(fault)).toList();
        return new Inspection(silence, connected, unasked, all, others, unrelated, checks);
    }

    /// The likeliest fault with one of these codes, or with any code if none is given.
    public @Nullable Diagnosis fault(ProblemCode... codes) {
        return faults.stream()
                .filter(
                        it ->
                                codes.length == 0
                                        || Stream.of(codes).anyMatch(code -> code.matches(it)))
                .findFirst()
                .orElse(null);
    }
}
