// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import warren.cluster.join.Invitation;

/// What a joining node presents to a member.
public enum Credential {
    TOKEN,
    INVITATION,
    SECRET_FILE;

    /// The kind of text that `warren join FILE` has read.
    public static Credential of(String text) {
        return Invitation.hasPrefix(text) ? INVITATION : TOKEN;
    }
}
