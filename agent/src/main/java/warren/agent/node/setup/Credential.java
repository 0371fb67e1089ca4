// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import warren.agent.membership.invitation.Redeemer;
import warren.cluster.join.Invitation;

/// What a joining node presents to a member.
public enum Credential {
    TOKEN,
    INVITATION,
    WORKER_INVITATION,
    SECRET_FILE;

    /// The kind of text that `warren join FILE` has read.
    public static Credential of(String text) {
        if (Redeemer.isForWorker(text)) {
            return WORKER_INVITATION;
        }
        return Invitation.hasPrefix(text) ? INVITATION : TOKEN;
    }

    boolean isInvitation() {
        return this == INVITATION || this == WORKER_INVITATION;
    }

    /// The command for a new invitation with the same role. Advice must not turn a worker into an
    /// admin.
    String inviteCommand() {
        return Redeemer.inviteCommand(this == WORKER_INVITATION);
    }
}
