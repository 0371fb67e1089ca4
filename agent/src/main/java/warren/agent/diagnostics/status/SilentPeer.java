// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Instant;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;

/// A peer to test.
///
/// @param since when the peer stopped answering; the present time if that is not known
public record SilentPeer(Member member, Instant since) {
    NodeId id() {
        return member.id();
    }
}
