// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.util.List;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;

/// The metrics of open invitations.
final class InvitationMetrics {
    private static final Metric EXPIRY_SECONDS =
            Metric.of(
                    "warren_invitation_expiry_seconds",
                    "Unix time at which the open invitation expires",
                    "id");
    private static final Metric USES =
            Metric.of(
                    "warren_invitation_uses",
                    "Nodes that the open invitation admits in total",
                    "id");
    private static final Metric REMAINING_USES =
            Metric.of(
                    "warren_invitation_remaining_uses",
                    "Nodes that the open invitation can still admit",
                    "id");

    private InvitationMetrics() {}

    static void add(List<IssuedInvitation> invitations, Scrape scrape) {
        for (IssuedInvitation entry : invitations) {
            if (entry.denial() == null) {
                String id = entry.id().toString();
                scrape.add(EXPIRY_SECONDS, entry.expires(), id);
                scrape.add(USES, entry.uses(), id);
                scrape.add(REMAINING_USES, entry.remainingUses(), id);
            }
        }
    }
}
