// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// A diagnostic request from one agent to another, as it is sent through the tunnel. The agent's
/// `Request` defines what each kind puts into the fields.
public record MemberQuestion(Ask ask, String node, @Nullable String target, @Nullable String by)
        implements Message {
    /// An agent ignores unknown kinds.
    public enum Ask {
        ECHO,
        SIDE,
        WHY,
        PING,
        KNOCK,
        PATHS,
        ACCESS,
        RULES,
        PLACEMENT,
        INVITATIONS,
        CONFIRMATION,
        TRAFFIC
    }
}
