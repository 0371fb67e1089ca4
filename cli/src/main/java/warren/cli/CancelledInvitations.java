// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.InvitationStatus;
import warren.control.Membership;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.api.CancelledInvitation;
import warren.control.api.Remedy;
import warren.control.api.Routes;

/// Names the invitations that `evict` or `leave` ends, because a launch template may hold one.
/// Finding them never fails the command.
final class CancelledInvitations {
    private CancelledInvitations() {}

    static List<CancelledInvitation> byEviction(NodeRef evicted, Console console) {
        try {
            return console.agent()
                    .call(Routes.CANCELLED_INVITATIONS, new NodeRequest(evicted.id()));
        } catch (IOException _) { // an earlier agent lacks the route
            return List.of();
        }
    }

    /// Call it before the node leaves.
    static List<InvitationStatus> open(Console console) {
        try {
            return console.client().invitations().stream()
                    .filter(it -> it.state().equals("open"))
                    .toList();
        } catch (IOException _) { // the node does not run
            return List.of();
        }
    }

    static List<CancelledInvitation> byLeave(Membership left, List<InvitationStatus> open) {
        return open.stream()
                .map(
                        it ->
                                new CancelledInvitation(
                                        it.id(),
                                        left.name(),
                                        it.expires(),
                                        it.uses() - it.usedBy().size()))
                .toList();
    }

    static void warnAfterEviction(List<CancelledInvitation> cancelled, Console console) {
        String all = "all earlier invitations have ended";
        if (cancelled.isEmpty()) { // older and unreachable members do not list theirs
            console.errors()
                    .paragraph("note: ", all + ", so replace any that a template or script holds");
        }
        warn(all + ", including these", cancelled, console);
    }

    static void warnAfterLeave(List<CancelledInvitation> cancelled, Console console) {
        warn("this node's invitations have ended", cancelled, console);
    }

    private static void warn(String summary, List<CancelledInvitation> cancelled, Console console) {
        if (cancelled.isEmpty()) {
            return;
        }
        console.errors().paragraph("note: ", summary);
        console.errors()
                .details(
                        cancelled.stream().map(CancelledInvitations::describe).toList(),
                        List.of(
                                Remedy.of(
                                        "if a template or script holds one, replace it with a new invitation from a member",
                                        "warren invite")));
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
