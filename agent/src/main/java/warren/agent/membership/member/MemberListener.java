// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;

/// Receives events from the gossip loop and the join server, on their threads. Must not block,
/// except [#installed].
public interface MemberListener {
    /// A record or a member's state changed. The view already contains the change.
    void membersChanged();

    /// The cluster holds a record of this node that another agent signed.
    void foreignRecord(long instance);

    /// This node should run a join exchange on the underlay, with `target` or, if null, any seed.
    void recoveryDue(@Nullable NodeRecord target);

    /// This node lacks a secret that `holder` has, and should run a join exchange with it. `holder`
    /// was just heard through the tunnel.
    ///
    /// @param under the tag of a secret that both hold
    void secretDue(NodeRecord holder, int under);

    /// This node is about to admit a node that is no member yet.
    ///
    /// @param source the address from which it connected
    default void admitted(NodeRecord joiner, IpAddress source) {}

    /// A node joined through this one and waits for the tunnel. Returns when it is a peer of the
    /// tunnel.
    ///
    /// @param source the address from which it connected
    void installed(NodeId joiner, IpAddress source) throws IOException;
}
