// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import warren.cluster.node.NodeId;

/// Decides on redemptions. Implementations are thread-safe.
public interface InvitationIssuer {
    /// Stores the use durably before it returns a grant.
    ///
    /// @param node has proved its identity and that it holds the invitation
    Redemption redeem(InvitationId id, NodeId node);
}
