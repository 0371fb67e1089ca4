// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption;
import warren.cluster.node.BoundedMap;
import warren.control.Diagnosis;

/// Remembers the hosts that came with an invitation that had ended, as from a launch template that
/// is out of date. Thread-safe.
final class RefusedAttempts {
    private static final Metric REFUSALS_TOTAL =
            Metric.of(
                    "warren_invitation_refusals_total",
                    "Attempts to join with an ended invitation of this node",
                    "reason");

    private static final List<Redemption.Denied> ENDED =
            List.of(
                    Redemption.Denied.EXPIRED,
                    Redemption.Denied.USED,
                    Redemption.Denied.REVOKED,
                    Redemption.Denied.CANCELLED,
                    Redemption.Denied.NOT_FOUND);

    /// Long enough that a failure at night is still reported on the next day.
    private static final long RETENTION_NANOS = TimeUnit.DAYS.toNanos(1);

    private static final int MAX_REPORTED = 4;

    private record Attempts(int count, Redemption.Denied reason, long lastNanos) {}

    private final Host host;
    private final Map<InvitationId, Attempts> recent = BoundedMap.byUse(MAX_REPORTED);
    private final Map<Redemption.Denied, Long> totals = new EnumMap<>(Redemption.Denied.class);

    RefusedAttempts(Host host) {
        this.host = host;
    }

    /// Ignores a denial that is temporary.
    synchronized void add(InvitationId id, Redemption.Denied reason) {
        if (ENDED.contains(reason)) {
            Attempts before = recent.get(id);
            recent.put(
                    id,
                    new Attempts(before == null ? 1 : before.count + 1, reason, host.nanoTime()));
            totals.merge(reason, 1L, Long::sum);
        }
    }

    /// Ends the reports, because the operator has reacted. The next refusal is reported again.
    synchronized void acknowledge() {
        recent.clear();
    }

    synchronized void acknowledge(InvitationId id) {
        recent.remove(id);
    }

    synchronized List<Diagnosis> problems() {
        recent.values().removeIf(it -> host.nanoTime() - it.lastNanos > RETENTION_NANOS);
        return recent.entrySet().stream()
                .map(it -> problem(it.getKey(), it.getValue().reason, it.getValue().count))
                .toList();
    }

    static Diagnosis problem(InvitationId id, Redemption.Denied reason, int count) {
        String attempts = count == 1 ? "an attempt" : count + " attempts";
        Diagnosis problem =
                ProblemCode.INVITATION_ENDED
                        .of("this node has refused " + attempts + " to join with invitation " + id)
                        .because(reason.message())
                        .fix(
                                "create a new invitation on this node with the same options, including any `--worker`,"
                                        + " and put it in any template that holds the old one");
        return reason == Redemption.Denied.NOT_FOUND
                ? problem
                : problem.fix(
                        "if no host should join, dismiss this report on this node",
                        "warren invite revoke " + id);
    }

    synchronized void addMetrics(Scrape scrape) {
        for (Redemption.Denied reason : ENDED) {
            String label = reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
            scrape.add(REFUSALS_TOTAL, totals.getOrDefault(reason, 0L), label);
        }
    }
}
