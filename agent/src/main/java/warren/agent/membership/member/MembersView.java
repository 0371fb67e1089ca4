// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.util.List;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;

/// The cluster as this node saw it at one moment. Immutable.
///
/// @param own this node's record, as published
/// @param members all other nodes, by id
public record MembersView(NodeRecord own, List<Member> members) {
    public MembersView {
        members = List.copyOf(members);
    }

    /// The members that have neither left nor been forgotten.
    public List<Member> listed() {
        return members.stream().filter(it -> it.state().isListed()).toList();
    }

    public List<Member> alive() {
        return members.stream().filter(it -> it.state() == MemberState.ALIVE).toList();
    }

    /// Whether any other node, in any state, is a worker.
    public boolean hasWorkers() {
        return members.stream().anyMatch(it -> it.record().isWorker());
    }

    /// Whether no other node is alive.
    public boolean isAlone() {
        return members.stream().noneMatch(it -> it.state() == MemberState.ALIVE);
    }

    /// Whether this node or a listed one accepts WebSocket connections.
    public boolean hasEntryPoint() {
        return own.entryPoint() != null
                || members.stream()
                        .anyMatch(it -> it.state().isListed() && it.record().entryPoint() != null);
    }
}
