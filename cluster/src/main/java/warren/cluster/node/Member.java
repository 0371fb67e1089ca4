// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.Collection;
import warren.net.IpAddress;

/// Another node as this one sees it at one moment. Immutable.
///
/// @param address the node address
/// @param stateSinceNanos when the node entered this state
public record Member(
        NodeRecord record, IpAddress address, MemberState state, long stateSinceNanos) {
    public NodeId id() {
        return record.id();
    }

    /// Whether the node is ephemeral and does not answer. Such nodes are expected to vanish, so
    /// their absence is not a problem and delays nothing.
    public boolean isAbsentEphemeral() {
        return record.isEphemeral() && (state == MemberState.SUSPECT || state == MemberState.DEAD);
    }

    /// Whether more than half of the listed nodes are alive, including this node.
    ///
    /// @param others all other nodes
    public static boolean haveMajority(Collection<Member> others) {
        long alive = others.stream().filter(it -> it.state == MemberState.ALIVE).count();
        return 2 * (alive + 1) > others.stream().filter(it -> it.state.isListed()).count() + 1;
    }
}
