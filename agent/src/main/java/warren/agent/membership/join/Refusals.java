// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MembersView;
import warren.agent.membership.member.PeerEpochs;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epochs;
import warren.control.Diagnosis;
import warren.control.NodeRef;

/// Remembers refused join exchanges and decides what they prove. Thread-safe.
///
/// Rejoining destroys a node's state, so only authenticated evidence excludes this node: a denial
/// that [Denials] believes, or an epoch that a member reported under its identity. The REFUSED
/// frame is neither; an agent of any cluster sends it.
final class Refusals {
    /// A refusal counts for as long as the epoch that explains it.
    static final long VALID_NANOS = PeerEpochs.VALID_NANOS;

    private record Unauthenticated(JoinAddress address, long nanos) {}

    private final Host host;
    private final GossipLoop gossip;
    private final Map<NodeId, Long> authenticated = new ConcurrentHashMap<>();
    private final Map<NodeId, Unauthenticated> unauthenticated = new ConcurrentHashMap<>();
    private final Denials denials;

    Refusals(Host host, GossipLoop gossip, Denials denials) {
        this.host = host;
        this.gossip = gossip;
        this.denials = denials;
    }

    /// Records an authenticated refusal: sealed, or received through the tunnel or with an epoch
    /// exchange.
    void refusedBy(NodeId member) {
        unauthenticated.remove(member);
        authenticated.values().removeIf(this::isOutdated);
        authenticated.put(member, host.nanoTime());
    }

    /// Records that an unidentified agent at the member's address rejected all secrets.
    void refusedAt(NodeId member, JoinAddress address) {
        unauthenticated.values().removeIf(refusal -> isOutdated(refusal.nanos()));
        unauthenticated.put(member, new Unauthenticated(address, host.nanoTime()));
    }

    private boolean isOutdated(long refusedNanos) {
        return host.nanoTime() - refusedNanos >= VALID_NANOS;
    }

    /// Records that nothing at this address rejects the secrets any more.
    void notRefusedAt(JoinAddress address) {
        unauthenticated.values().removeIf(refusal -> refusal.address().equals(address));
    }

    void acceptedBy(NodeId member) {
        denials.acceptedBy(member);
        authenticated.remove(member);
        unauthenticated.remove(member);
        gossip.peerEpochs().remove(member);
    }

    boolean isRefusedWithin(long nanos, NodeId member) {
        Long at = authenticated.get(member);
        return at != null && host.nanoTime() - at < nanos;
    }

    /// Why this node is no longer a member; null while it is one. A node with a live peer is not
    /// outdated: the member that is ahead may have rotated on its own during a partition.
    @Nullable Diagnosis exclusion() {
        Diagnosis denied = denials.believed();
        if (denied != null || !gossip.view().isAlone() || !gossip.pendingPeers().isEmpty()) {
            return denied;
        }
        for (Member member : gossip.view().listed()) {
            if (epochLead(member.record()) >= Epochs.KEPT) {
                return MemberProblems.outdated(
                        member.record().name(), ownEpoch(), epochOf(member.record()));
            }
        }
        return null;
    }

    /// The members with which this node has found no common secret, unless their host has rejoined.
    private Set<NodeRecord> mismatched() {
        Set<NodeRecord> mismatched = new HashSet<>(gossip.status().apart());
        MembersView view = gossip.view();
        for (Member member : view.listed()) {
            NodeRecord record = member.record();
            boolean mismatch =
                    hasRefused(record)
                            || (member.state() != MemberState.ALIVE
                                    && specificProblem(record) != null);
            if (mismatch
                    && !member.isAbsentEphemeral()
                    && new SharedAddresses(view, member).successor() == null) {
                mismatched.add(record);
            }
        }
        return mismatched;
    }

    List<Diagnosis> problems() {
        Diagnosis excluded = exclusion();
        if (excluded != null) { // this alone explains why others refuse this node
            return List.of(excluded);
        }
        List<Diagnosis> found = new ArrayList<>();
        List<NodeRecord> others = new ArrayList<>();
        for (NodeRecord record :
                mismatched().stream().sorted(Comparator.comparing(NodeRecord::name)).toList()) {
            Diagnosis finding = specificProblem(record);
            if (finding == null) {
                others.add(record);
            } else if (found.size() < MemberProblems.MAX_NAMED) {
                found.add(finding);
            }
        }
        if (!others.isEmpty()) {
            found.addFirst(
                    MemberProblems.incompatible(others.stream().map(NodeRecord::name).toList()));
        }
        Diagnosis doubted = denials.doubted();
        if (doubted != null) {
            found.add(doubted);
        }
        return found;
    }

    /// The problem with one member; null unless it is [#mismatched].
    @Nullable Diagnosis explain(NodeId id) {
        for (NodeRecord record : mismatched()) {
            if (record.id().equals(id)) {
                Diagnosis own = specificProblem(record);
                return own != null && exclusion() == null ? own : problems().getFirst();
            }
        }
        return null;
    }

    /// Null unless the member's epoch is far from this node's, or its refusal is unauthenticated.
    private @Nullable Diagnosis specificProblem(NodeRecord member) {
        String name = member.name();
        if (epochLead(member) >= Epochs.KEPT) {
            return MemberProblems.memberAhead(name, ownEpoch(), epochOf(member));
        }
        // A member that has caught up since lists a shared secret, but so does the last record of a
        // member that was restored from a backup.
        if (epochLead(member) <= -Epochs.KEPT
                && (Collections.disjoint(member.content().epochs(), gossip.keyring().tags())
                        || isDead(member))) {
            return MemberProblems.memberBehind(name, ownEpoch(), epochOf(member));
        }
        Unauthenticated refusal = unauthenticated.get(member.id());
        if (refusal == null || isOutdated(refusal.nanos()) || hasRefused(member)) {
            return null;
        }
        return MemberProblems.unidentifiedAgent(
                refusal.address(), new NodeRef(name, member.id().toString()));
    }

    private boolean isDead(NodeRecord member) {
        return gossip.view().members().stream()
                .anyMatch(it -> it.id().equals(member.id()) && it.state() == MemberState.DEAD);
    }

    private boolean hasRefused(NodeRecord member) {
        return isRefusedWithin(VALID_NANOS, member.id())
                && !member.content().epochs().contains(gossip.keyring().newest().tag());
    }

    /// How many rotations the member is ahead of this node; 0 if it has reported no epoch.
    private long epochLead(NodeRecord member) {
        Integer epoch = gossip.peerEpochs().of(member.id());
        return epoch == null ? 0 : (long) epoch - ownEpoch();
    }

    private int ownEpoch() {
        return gossip.keyring().newest().number();
    }

    private long epochOf(NodeRecord member) {
        return ownEpoch() + epochLead(member);
    }
}
