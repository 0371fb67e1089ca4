// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;

/// Decides whether an invitation may be exchanged for the cluster secret. Implementations
/// are thread-safe.
public interface InvitationIssuer {
    /// Grants or denies one use of the invitation. A granted use is stored durably before this
    /// method returns.
    ///
    /// @param node the joining node, which has proved its identity and that it holds the invitation
    Redemption redeem(InvitationId id, NodeId node);

    /// The limits of the open worker invitation that a node has redeemed; null if there is none.
    default @Nullable WorkerLimits invitedAs(NodeId node) {
        return null;
    }
}
