// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// The gossip loop's data about a node, this one included. An entry takes under fifty bytes,
/// because there may be thousands. Further data is allocated only for nodes that we exchange
/// datagrams with ([PeerLink]) and for suspects ([Suspicion]). Confined to the gossip loop; only
/// [MemberTable] and [OwnState] change state and incarnation.
final class MemberEntry {
    final NodeId id;

    NodeRecord record;
    MemberState state;

    /// The counter that the node raises to refute suspicion. It restarts with each `record`, and is
    /// 0 if the node has not been heard since that record.
    int incarnation;

    /// How many times we have sent the current rumour about the node's state, record and names;
    /// see [Rumours].
    byte stateSent = Rumours.IDLE;

    byte recordSent = Rumours.IDLE;

    byte namesSent = Rumours.IDLE;

    /// The node's name pages, at most one per page number; only [NameExchange] changes them.
    List<NamePage> names = List.of();

    /// Whether the node has just appeared and awaits [InitialSync].
    boolean isNew;

    /// When the node entered its state. For a dead node, when it last showed a sign of life.
    long sinceNanos;

    /// For an expired node, the incarnation with which another member still lists it as dead; see
    /// [#isDisputed].
    int disputedIncarnation;

    /// Whether the expiry of the dead node was postponed, and the timeout has not run out since. If
    /// such a node is forgotten, an operator has decided that, so traffic does not list it again.
    boolean keptByTunnel;

    /// Not null exactly while the state is SUSPECT.
    @Nullable Suspicion suspicion;

    private @Nullable PeerLink link;

    MemberEntry(NodeRecord record, MemberState state, int incarnation, long nowNanos) {
        this.id = record.id();
        this.record = record;
        this.state = state;
        this.incarnation = incarnation;
        this.sinceNanos = nowNanos;
    }

    /// Whether the node may be alive, and so belongs on the ring.
    boolean isPresent() {
        return state.isPresent();
    }

    /// Whether the node is suspect only because no member has confirmed its record, as after a
    /// restart of this node.
    boolean isUnheard() {
        return state == MemberState.SUSPECT && incarnation == 0;
    }

    /// Whether the node was heard before and does not answer now, so that rumours sent to it may be
    /// lost. False for a node that was never heard.
    boolean hasGoneSilent() {
        return state == MemberState.SUSPECT && incarnation > 0;
    }

    /// Whether the node is ephemeral and forgotten.
    boolean hasExpired() {
        return state == MemberState.FORGOTTEN && record.isEphemeral();
    }

    /// Whether the node has expired here, while another member lists it with a later record or
    /// incarnation. The node may have vanished since, or its tunnel may still work. Until
    /// [EphemeralExpiry] has found out, `incarnation` stays below that member's, so our view does
    /// not override it.
    boolean isDisputed() {
        return state == MemberState.FORGOTTEN && disputedIncarnation > incarnation;
    }

    /// Whether the node's claims overlap those of another node.
    boolean sharesAddressesWith(NodeRecord other) {
        return other.content().claims().stream().anyMatch(this::claimsPartOf);
    }

    /// Whether one of the node's claims overlaps `other`.
    boolean claimsPartOf(Claim other) {
        for (Claim own : record.content().claims()) {
            if (own.prefix().overlaps(other.prefix())) {
                return true;
            }
        }
        return false;
    }

    /// The state for exchanging datagrams with the node; created on first use.
    PeerLink link() {
        PeerLink known = link;
        if (known == null) {
            known = new PeerLink();
            link = known;
        }
        return known;
    }

    /// The tag of the node's newest secret, from its last datagram or else from its record.
    int newest() {
        return link == null || link.newest == 0 ? Secrets.announcedTag(this) : link.newest;
    }

    /// [PeerLink#allowanceNanos], or the allowance of the running suspicion if that is more.
    long allowanceNanos() {
        long forLink = link == null ? 0 : link.allowanceNanos();
        return Math.max(forLink, suspicion == null ? 0 : suspicion.allowanceNanos());
    }

    OptionalLong unansweredSince(long nowNanos) {
        return link == null ? OptionalLong.empty() : link.unansweredSince(nowNanos);
    }

    void forgetKeys() {
        if (link != null) {
            link.forgetKeys();
        }
    }

    Member snapshot(ClusterId cluster) {
        return new Member(record, NodeAddress.of(cluster, id), state, sinceNanos);
    }
}
