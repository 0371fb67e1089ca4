// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.EpochExchange;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// The epochs that members reported in an [EpochExchange], in either direction. Thread-safe.
public final class PeerEpochs implements EpochExchange.Peers {
    /// How long a reported epoch counts. Members that do not answer are asked more often.
    public static final long VALID_NANOS = TimeUnit.MINUTES.toNanos(5);

    private record Report(int epoch, long nanos) {}

    private final Supplier<MembersView> view;
    private final LongSupplier clock;
    private final Map<NodeId, Report> epochs = new ConcurrentHashMap<>();

    private volatile @Nullable Long unknownSenderNanos;

    PeerEpochs(Supplier<MembersView> view, LongSupplier clock) {
        this.clock = clock;
        this.view = view;
    }

    @Override
    public List<NodeRecord> members() {
        return view.get().members().stream()
                .filter(member -> member.state() != MemberState.LEFT)
                .map(Member::record)
                .toList();
    }

    /// A lower number does not replace a current one, because it may be a replay.
    @Override
    public void reported(NodeId member, int epoch) {
        epochs.merge(
                member,
                new Report(epoch, clock.getAsLong()),
                (old, next) -> isCurrent(old) && old.epoch() > epoch ? old : next);
        epochs.keySet()
                .retainAll(members().stream().map(NodeRecord::id).collect(Collectors.toSet()));
    }

    @Override
    public void unknownSender() {
        unknownSenderNanos = clock.getAsLong();
    }

    /// Whether a node that is not a member has recently looked for its peer at this host.
    public boolean isSoughtByUnknownNode() {
        Long last = unknownSenderNanos;
        return last != null && clock.getAsLong() - last < VALID_NANOS;
    }

    /// Null unless the member reported it recently: it may have left the cluster since.
    public @Nullable Integer of(NodeId member) {
        Report report = epochs.get(member);
        return report != null && isCurrent(report) ? report.epoch() : null;
    }

    private boolean isCurrent(Report report) {
        return clock.getAsLong() - report.nanos() < VALID_NANOS;
    }

    public void remove(NodeId member) {
        epochs.remove(member);
    }
}
