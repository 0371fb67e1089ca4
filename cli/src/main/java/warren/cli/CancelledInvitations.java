// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import warren.control.CancellationReport;
import warren.control.CancelledInvitation;
import warren.control.InvitationStatus;
import warren.control.Membership;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.text.NameList;

/// Names the invitations that `evict` or `leave` ends, because a launch template may hold one.
/// Finding them never fails the command.
final class CancelledInvitations {
    private static final int MAX_NAMED = 10;

    private CancelledInvitations() {}

    static CancellationReport byEviction(NodeRef evicted, Console console) {
        try {
            return console.agent()
                    .call(Routes.CANCELLED_INVITATIONS, new NodeRequest(evicted.id()));
        } catch (IOException _) { // the eviction has succeeded
            console.errors()
                    .paragraph(
                            "note: ",
                            "the running agent cannot list the invitations that this eviction ends");
            return new CancellationReport(List.of(), List.of());
        }
    }

    /// Call it before the node leaves.
    static List<InvitationStatus> open(Console console) {
        return console.ask(Routes.INVITATIONS).orElse(List.of()).stream()
                .filter(it -> it.state().equals("open"))
                .toList();
    }

    static CancellationReport byLeave(Membership left, List<InvitationStatus> open) {
        List<CancelledInvitation> cancelled =
                open.stream()
                        .map(
                                it ->
                                        new CancelledInvitation(
                                                it.id(),
                                                left.name(),
                                                it.expires(),
                                                it.uses() - it.usedBy().size()))
                        .toList();
        return new CancellationReport(cancelled, List.of());
    }

    static void warnAfterEviction(CancellationReport report, Console console) {
        List<String> evidence = describe(report);
        List<String> silent = report.issuersNotAsked();
        if (!silent.isEmpty()) {
            evidence.add(
                    "any from these nodes, which did not answer: "
                            + NameList.of(silent, MAX_NAMED));
        }
        warn("all earlier invitations have ended", evidence, console);
    }

    static void warnAfterLeave(CancellationReport report, Console console) {
        if (!report.cancelledInvitations().isEmpty()) {
            warn("this node's invitations have ended", describe(report), console);
        }
    }

    private static void warn(String summary, List<String> evidence, Console console) {
        console.errors().paragraph("note: ", summary);
        console.errors()
                .details(
                        evidence,
                        List.of(
                                Remedy.of(
                                        "if a template or script holds one, replace it with a new invitation from an admin."
                                                + " Repeat its options, because an invitation without `--worker` admits admins")));
    }

    private static List<String> describe(CancellationReport report) {
        return new ArrayList<>(
                report.cancelledInvitations().stream()
                        .map(CancelledInvitations::describe)
                        .toList());
    }

    private static String describe(CancelledInvitation invitation) {
        int uses = invitation.remainingUses();
        return "%s from %s, which had %s left until %s"
                .formatted(
                        invitation.id(),
                        invitation.issuer(),
                        uses == 1 ? "one use" : uses + " uses",
                        invitation.expires());
    }
}
