// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// Decides which changes of members an operator sees in the log. Each new node is suspect until it
/// has answered, so suspicions go to the debug log, and the operator sees only a death. Confined to
/// the gossip loop.
final class MemberLog {
    private final Map<NodeId, MemberState> logged = new HashMap<>();

    Level level(Member member) {
        boolean changed =
                member.state() != MemberState.SUSPECT
                        && logged.put(member.id(), member.state()) != member.state();
        return changed ? Level.INFO : Level.DEBUG;
    }

    void forget(NodeId id) {
        logged.remove(id);
    }
}
