// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.diagnostics.why.resolve.TargetResolver;
import warren.agent.machine.container.Ports;
import warren.cluster.node.Member;
import warren.control.CheckLine;
import warren.control.ClusterContainer;
import warren.control.Diagnosis;
import warren.control.PortReport;
import warren.net.IpAddress;

/// Asks the destination's node whether its rules admit a connection, and whether anything listens.
/// Thread-safe; blocks until that node answers.
public record PortChecks(TargetResolver targets, DiagnosticClient client, PortInspector local) {

    /// See [PortReport] for the other components.
    ///
    /// @param rule null if the destination has no rule
    /// @param admitsPing false if a rule refuses pings, or if the destination's rule was not read
    /// @param unasked null unless the destination's node has not answered
    public record State(
            @Nullable CheckResult rule,
            boolean admitsPing,
            @Nullable Integer admittedPort,
            @Nullable String listener,
            @Nullable Diagnosis closed,
            @Nullable Diagnosis overloaded,
            @Nullable Diagnosis unasked) {
        /// The state of a destination whose node was not asked.
        public static State unchecked(boolean hasRule) {
            return new State(null, !hasRule, null, null, null, null, null);
        }

        /// What the reply to another source shows about a destination without a rule.
        static State seenFromOutside(Connection connection, Reply reply) {
            return new State(
                    null,
                    true,
                    null,
                    null,
                    reply.is(Reply.Kind.REFUSED) ? ConnectionProblems.refused(connection) : null,
                    null,
                    null);
        }

        /// Null unless the rule refuses the connection.
        public @Nullable Diagnosis refusal() {
            return rule == null || rule.findings().isEmpty() ? null : rule.findings().getFirst();
        }

        /// Whether isolation or the rule forbids the connection.
        boolean forbids(Connection connection) {
            return connection.isolation() != null || refusal() != null;
        }

        /// Whether there is a rule that is known to admit the connection.
        public boolean admits() {
            return rule != null && rule.state() == CheckLine.State.GOOD;
        }
    }

    boolean hasRule(Connection connection) {
        IpAddress ipv4 = targets.map().get().ipv4(connection.address());
        return ipv4 != null && targets.names().withRules().contains(ipv4);
    }

    private boolean isExposed(Connection connection) {
        return connection.address().isV4()
                && targets.names().kindOf(connection.address()) == ClusterContainer.Kind.EXPOSED;
    }

    public State check(Connection connection) {
        boolean hasRule = hasRule(connection);
        CheckResult outOfReach = local.rules().checkReach(connection);
        if (outOfReach != null) {
            return new State(outOfReach, false, null, null, null, null, null);
        }
        if (connection.isolation() != null
                || (!hasRule && !connection.hasPort() && !isExposed(connection))) {
            return State.unchecked(hasRule);
        }

        PortReport detail = ask(connection);
        if (detail == null) {
            Target to = connection.to();
            return new State(
                    null,
                    !hasRule,
                    null,
                    null,
                    null,
                    null,
                    hasRule
                            ? ConnectionProblems.ruleUnknown(to)
                            : ConnectionProblems.uninspected(to));
        }
        CheckResult rule = CheckResult.of(detail.rule().step(), detail.rule().diagnosis());
        Integer port = detail.admittedPort();
        return new State(
                hasRule || rule.isBad() ? rule : null,
                detail.admitsPing() || !hasRule,
                port != null && port > 0 && port <= Ports.ALL.last() ? port : null,
                detail.listener(),
                detail.closed(),
                detail.overloaded(),
                null);
    }

    private @Nullable PortReport ask(Connection connection) {
        Target from = connection.from();
        var request =
                new Request.Access(
                        from.workload(),
                        from.workload() == null ? targets.nodeId(from) : null,
                        connection.address(),
                        connection.ports());
        Member node = connection.to().node();
        return node == null
                ? local.handle(request)
                : client.requestAllowingForLoad(
                        node, request, DiagnosticClient.REQUEST_TIMEOUT, /* hasAnswered= */ false);
    }
}
