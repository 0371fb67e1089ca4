// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import java.io.IOException;
import java.util.List;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.NewInvitation;
import warren.control.RevokeRequest;

/// Manages the invitations that this node issues. The rules of [AgentApi] apply.
public interface InvitationApi {
    NewInvitation create(InviteRequest request) throws IOException;

    /// Oldest first.
    List<InvitationStatus> list();

    InvitationStatus revoke(RevokeRequest request) throws IOException;
}
