// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.EpochExchange;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// The epochs that members reported in an [EpochExchange], in either direction. Thread-safe.
final class PeerEpochs implements EpochExchange.Peers {
    private final Supplier<MembersView> view;
    private final Map<NodeId, Integer> epochs = new ConcurrentHashMap<>();

    PeerEpochs(Supplier<MembersView> view) {
        this.view = view;
    }

    @Override
    public List<NodeRecord> members() {
        return view.get().members().stream()
                .filter(member -> member.state() != MemberState.LEFT)
                .map(Member::record)
                .toList();
    }

    /// Keeps the highest number, so a replay changes nothing.
    @Override
    public void reported(NodeId member, int epoch) {
        epochs.merge(member, epoch, Math::max);
        epochs.keySet()
                .retainAll(members().stream().map(NodeRecord::id).collect(Collectors.toSet()));
    }

    @Nullable Integer of(NodeId member) {
        return epochs.get(member);
    }

    void remove(NodeId member) {
        epochs.remove(member);
    }
}
