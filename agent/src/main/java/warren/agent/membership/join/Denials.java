// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.gossip.Gossip;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.control.Diagnosis;
import warren.control.NodeRef;

/// Decides whether to believe a member that says that this node is evicted or outdated.
/// Thread-safe.
///
/// Any member can seal such a denial, so it proves nothing. But all members drop a node that is
/// really excluded. A denial therefore excludes this node only while it hears no peer.
final class Denials {
    private record Denial(
            JoinFailure reason,
            @Nullable String author,
            EpochSecret under,
            @Nullable NodeRecord sender,
            long nanos) {}

    private final Host host;
    private final GossipLoop gossip;
    private volatile @Nullable Denial last;

    Denials(Host host, GossipLoop gossip) {
        this.host = host;
        this.gossip = gossip;
    }

    /// @param reason `EVICTED` or `OUTDATED`
    /// @param authorId the end of the evicting node's ID, or 0
    /// @param sender null unless the tunnel has authenticated the member
    void add(JoinFailure reason, long authorId, EpochSecret under, @Nullable NodeRecord sender) {
        String author =
                gossip.view().members().stream()
                        .filter(it -> it.id().low() == authorId)
                        .map(it -> it.record().name())
                        .findFirst()
                        .orElse(null);
        Denial denial = new Denial(reason, author, under, sender, host.nanoTime());
        if (applies(denial)) {
            last = denial;
        }
    }

    /// Notes that a member has accepted this node. A peer that was alive anyway proves nothing new.
    void acceptedBy(NodeId member) {
        if (gossip.view().alive().stream().noneMatch(it -> it.id().equals(member))) {
            last = null;
        }
    }

    /// Why this node is no longer a member; null unless a denial is believed.
    @Nullable Diagnosis believed() {
        Denial denial = believedDenial();
        return denial == null ? null : MemberProblems.denied(denial.reason, denial.author);
    }

    Rejoiner.@Nullable OwnEviction believedEviction() {
        Denial denial = believedDenial();
        return denial == null || denial.reason != JoinFailure.EVICTED
                ? null
                : new Rejoiner.OwnEviction(denial.author);
    }

    private @Nullable Denial believedDenial() {
        Denial denial = last;
        return denial != null && applies(denial) && hearsNoPeer() ? denial : null;
    }

    /// Reports a denial that live peers contradict. Those peers may have been excluded as well.
    @Nullable Diagnosis doubted() {
        Denial denial = last;
        if (denial == null || !applies(denial) || hearsNoPeer()) {
            return null;
        }
        NodeRecord sender = denial.sender;
        return MemberProblems.doubtfulDenial(
                denial.reason,
                sender == null ? null : new NodeRef(sender.name(), sender.id().toString()));
    }

    /// A denial under an older secret may come from a member that was misled or evicted since.
    /// A denial expires, unless this node has had no live peer from the time that it arrived.
    private boolean applies(Denial denial) {
        boolean recent = host.nanoTime() - denial.nanos < Refusals.VALID_NANOS;
        if (!recent && !gossip.isAloneSince(denial.nanos)) {
            return false;
        }
        List<Epoch> newer =
                gossip.keyring().epochs().stream()
                        .takeWhile(epoch -> !epoch.secret().equals(denial.under))
                        .toList();
        if (denial.reason == JoinFailure.OUTDATED) {
            return newer.isEmpty() && gossip.pendingPeers().isEmpty();
        }
        return newer.isEmpty()
                || (gossip.view().isAlone()
                        && newer.size() < Epochs.KEPT
                        && newer.stream().noneMatch(Denials::evicts));
    }

    private static boolean evicts(Epoch epoch) {
        return epoch.rotation() != null && !epoch.rotation().evictions().isEmpty();
    }

    private boolean hearsNoPeer() {
        return gossip.view().isAlone()
                || !gossip.hasHeardSince(host.nanoTime() - Gossip.SILENCE_NANOS);
    }
}
