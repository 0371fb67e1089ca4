// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.decide;

import static warren.control.Attempt.Outcome.CONNECTED;
import static warren.control.Attempt.Outcome.ISOLATED;
import static warren.control.Attempt.Outcome.LOCALHOST_ONLY;
import static warren.control.Attempt.Outcome.NOTHING_LISTENS;
import static warren.control.Attempt.Outcome.NO_PATH;
import static warren.control.Attempt.Outcome.REFUSED_BY_RULE;
import static warren.control.Attempt.Outcome.STALLS;
import static warren.control.Attempt.Outcome.UNKNOWN;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.Inspection;
import warren.agent.diagnostics.why.observe.Observation;
import warren.agent.diagnostics.why.observe.PortChecks;
import warren.agent.diagnostics.why.observe.Reply;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.control.Attempt;
import warren.control.Attempt.Outcome;
import warren.control.Diagnosis;
import warren.control.PathInfo;

/// Decides the outcome of one connection. The reply decides whether the connection works, and the
/// other facts only explain a failure, or make a prediction if nothing could be tried. Pure.
public record Verdict(Observation seen) {
    /// The faults that a node infers from unanswered pings. Any reply disproves them.
    private static final List<ProblemCode> INFERRED =
            List.of(
                    ProblemCode.CONTAINER_FIREWALL,
                    ProblemCode.CONTAINER_MISSING,
                    ProblemCode.DEVICE_UNREACHABLE);

    /// One row of the table. A row applies if its condition holds, and if it has a cause or needs
    /// none.
    record Row(boolean condition, Outcome outcome, @Nullable Diagnosis cause) {}

    /// The first row that applies.
    Row decide() {
        Connection connection = seen.connection();
        Reply reply = seen.reply();
        PortChecks.State port = seen.port();
        Inspection path = seen.path();
        boolean answered = reply.is(Reply.Kind.ANSWERED);
        boolean refused = reply.is(Reply.Kind.REFUSED);
        boolean predicted = reply.is(Reply.Kind.NOT_TRIED);
        boolean silent = !seen.pings() && !refused;
        boolean vxlan = seen.route() != null && seen.route().kind() == PathInfo.Kind.VXLAN;
        Diagnosis closed = atDestination(port.closed());
        Outcome closedPort =
                closed != null && ProblemCode.LOCALHOST_ONLY.matches(closed)
                        ? LOCALHOST_ONLY
                        : NOTHING_LISTENS;
        Diagnosis uninspected = port.unasked() != null ? port.unasked() : path.unasked();
        // A pause stops no packets, so it explains neither a refusal nor a lost ping.
        Diagnosis pause = path.fault(ProblemCode.CONTAINER_PAUSED);
        Diagnosis broken =
                faults().filter(it -> !ProblemCode.CONTAINER_PAUSED.matches(it))
                        .findFirst()
                        .orElse(null);
        Diagnosis absent = path.fault(ProblemCode.CONTAINER_MISSING, ProblemCode.CONTAINER_DOWN);
        return Stream.of(
                        new Row(answered, STALLS, pause),
                        new Row(answered, STALLS, seen.stall()),
                        new Row(answered, CONNECTED, null),
                        // The configuration forbids the connection.
                        new Row(true, NO_PATH, path.fault(ProblemCode.ADDRESS_CONFLICT)),
                        new Row(true, ISOLATED, connection.isolation()),
                        // A closed port of a host replies with an ICMP error, and not with a reset.
                        new Row(
                                refused && connection.to().isNode() && port.refusal() != null,
                                NOTHING_LISTENS,
                                refused
                                        ? atDestination(
                                                ConnectionProblems.refusedBehindHost(connection))
                                        : null),
                        new Row(true, REFUSED_BY_RULE, atDestination(port.refusal())),
                        // The destination's node has tried an exposed machine itself.
                        new Row(
                                closed != null && ProblemCode.EXPOSED_UNREACHABLE.matches(closed),
                                refused ? NOTHING_LISTENS : NO_PATH,
                                closed),
                        // A node refuses connections to an address that has no container.
                        new Row(refused, NO_PATH, absent),
                        // The destination or a firewall has refused the connection.
                        new Row(refused, closedPort, closed),
                        new Row(
                                refused,
                                NO_PATH,
                                path.fault(ProblemCode.FIREWALL_DROPS_FORWARDING)),
                        new Row(
                                refused && port.listener() == null,
                                NOTHING_LISTENS,
                                refused
                                        ? atDestination(ConnectionProblems.refused(connection))
                                        : null),
                        // A server that has stopped accepting connections ignores new ones.
                        new Row(
                                reply.is(Reply.Kind.TIMED_OUT) && pause == null,
                                NO_PATH,
                                atDestination(port.overloaded())),
                        // A node or the path between the nodes is broken.
                        new Row(
                                silent && (!path.connected() || connection.isToAgent()),
                                NO_PATH,
                                path.silence()),
                        // A container that only ignores pings can still be connected.
                        new Row(
                                silent && predicted && !isSourceCutOff(),
                                UNKNOWN,
                                path.fault(ProblemCode.CONTAINER_FIREWALL)),
                        new Row(silent || !predicted, NO_PATH, broken),
                        new Row(!predicted, NO_PATH, seen.stall()),
                        new Row(predicted && closed == null, STALLS, seen.stall()),
                        new Row(
                                silent
                                        && (predicted
                                                || (port.unasked() != null
                                                        && !connection.hasPort())),
                                UNKNOWN,
                                uninspected),
                        new Row(silent, NO_PATH, uninspected),
                        new Row(
                                silent && !predicted && vxlan,
                                NO_PATH,
                                ConnectionProblems.vxlanBlocked(connection)),
                        // The path is in order, so only the port remains.
                        new Row(!silent || predicted, closedPort, closed),
                        new Row(predicted, STALLS, pause),
                        // The queue of connections of a paused server fills up.
                        new Row(seen.pings() && reply.is(Reply.Kind.TIMED_OUT), NO_PATH, pause),
                        new Row(predicted, UNKNOWN, port.unasked()),
                        new Row(predicted, CONNECTED, null),
                        new Row(
                                !silent,
                                NO_PATH,
                                connection.hasPort()
                                        ? ConnectionProblems.portBlocked(
                                                connection, port.listener(), reply.kind())
                                        : null))
                .filter(row -> row.condition && (row.cause != null || row.outcome == CONNECTED))
                .findFirst()
                .orElseGet(
                        () -> new Row(true, NO_PATH, ConnectionProblems.unexplained(connection)));
    }

    /// Whether the source answers no ping, and its own ping to another node has failed too. The
    /// source's node is this node, whose problems name no node.
    private boolean isSourceCutOff() {
        Connection connection = seen.connection();
        Diagnosis silent = seen.path().fault(ProblemCode.CONTAINER_FIREWALL);
        return silent != null
                && silent.node() == null
                && !connection.from().nodeName().equals(connection.to().nodeName())
                && seen.port().admitsPing();
    }

    private @Nullable Diagnosis atDestination(@Nullable Diagnosis problem) {
        return problem == null || problem.node() != null
                ? problem
                : problem.on(seen.connection().to().nodeName());
    }

    private Stream<Diagnosis> faults() {
        boolean replied = seen.pings() || seen.reply().isFromDestination();
        return seen.path().faults().stream()
                .filter(it -> !replied || INFERRED.stream().noneMatch(code -> code.matches(it)));
    }

    /// @param self the name of this node
    public WhyReport report(String self) {
        Connection connection = seen.connection();
        Reply reply = seen.reply();
        PortChecks.State port = seen.port();
        Inspection path = seen.path();
        PathInfo route = seen.route();
        Row row = decide();
        List<Diagnosis> causes = Stream.ofNullable(row.cause).toList();
        List<Diagnosis> problems =
                Stream.of(
                                causes.stream(),
                                Stream.ofNullable(path.silence()),
                                Stream.ofNullable(seen.slow()),
                                faults(),
                                path.others().stream())
                        .flatMap(it -> it)
                        .toList();
        List<CheckResult> checks = new ArrayList<>(Stream.ofNullable(port.rule()).toList());
        checks.addAll(path.checks());
        checks.replaceAll(it -> withoutBlame(it, problems));
        boolean answered = reply.is(Reply.Kind.ANSWERED);
        String via = route == null || route.kind() == PathInfo.Kind.NONE ? null : route.text();
        List<String> evidence = new ArrayList<>(List.of(reply.text()));
        boolean assumesServer =
                row.outcome == STALLS
                        || (row.outcome == CONNECTED && (!seen.pings() || connection.isUdp()));
        if (assumesServer && !answered && connection.hasPort() && port.listener() == null) {
            evidence.add(
                    "it is not known whether " + connection.to().name() + " listens on that port");
        }
        if (row.outcome == CONNECTED) {
            Stream.ofNullable(via)
                    .forEach(it -> evidence.add("the path between the nodes is " + it));
            Stream.ofNullable(seen.size())
                    .forEach(it -> evidence.add("packets of " + it + " bytes pass"));
            Stream.ofNullable(port.rule())
                    .filter(_ -> port.admits())
                    .forEach(it -> evidence.add(it.summary()));
        }
        Target from = connection.from();
        Target to = connection.to();
        var attempt =
                new Attempt(
                        from.name(),
                        from.nodeName(),
                        to.name(),
                        to.nodeName(),
                        connection.address().toString(),
                        connection.network(),
                        row.outcome,
                        reply.is(Reply.Kind.NOT_TRIED),
                        answered ? (Long) (reply.time().toNanos() / 1000) : null,
                        via,
                        seen.size());
        return new WhyReport(
                List.of(attempt),
                evidence,
                attempt.predicted() ? List.of(reply.text()) : List.of(),
                causes,
                problems,
                path.unrelated(),
                CheckResult.steps(self, checks));
    }

    /// A check is not bad if the reply has disproved its finding, or the finding does not matter.
    private static CheckResult withoutBlame(CheckResult check, List<Diagnosis> problems) {
        return check.findings().stream()
                .filter(it -> problems.stream().noneMatch(known -> known.code().equals(it.code())))
                .map(it -> CheckResult.inconclusive(check.about(), it.summary()).on(check.node()))
                .findFirst()
                .orElse(check);
    }
}
