// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.List;
import warren.control.Message;
import warren.control.NewInvitation;
import warren.control.json.Inline;

/// A new invitation.
///
/// @param warnings why a node may be unable to use it, one sentence each
public record InvitationDetail(@Inline NewInvitation created, List<String> warnings)
        implements Message {
    public InvitationDetail {
        warnings = List.copyOf(warnings);
    }
}
