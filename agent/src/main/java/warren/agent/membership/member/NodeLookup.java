// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameText;

/// Finds the node that a user means by its name, its id, or an id prefix as shown by `warren
/// peers`.
public final class NodeLookup {
    /// The shortest id prefix that is accepted. Anything shorter is probably a typing error.
    private static final int MIN_ID = 4;

    private NodeLookup() {}

    /// Tolerates quotes, the DNS domain and case, but an exact match wins.
    static @Nullable Member matchAnySpelling(String wanted, MembersView view)
            throws RefusedException {
        for (String spelling : NameText.spellings(wanted)) {
            Member found = match(spelling, view, String::equals);
            if (found == null) {
                found = match(spelling, view, String::equalsIgnoreCase);
            }
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Finds a member from before a migration, but only by its full ID, which `status` prints: a
    /// current member may have the same name.
    public static @Nullable PendingPeer findPending(String id, GossipLoop gossip) {
        return gossip.pendingPeers().stream()
                .filter(peer -> peer.id().toString().equals(id))
                .findFirst()
                .orElse(null);
    }

    /// Finds an expired node whose tombstone is gone, by its full ID, unless it was evicted.
    public static @Nullable NodeId findDropped(String id, GossipLoop gossip) throws IOException {
        if (gossip.keyring().evictions().stream()
                .anyMatch(it -> it.evicted().toString().equals(id))) {
            return null;
        }
        return gossip.droppedMembers().stream()
                .filter(DroppedMember::expired)
                .map(DroppedMember::id)
                .filter(it -> it.toString().equals(id))
                .findFirst()
                .orElse(null);
    }

    /// Uses [#matchAnySpelling], but repeating the eviction of `Web` must not remove `web`.
    public static Member findToRemove(String wanted, GossipLoop gossip) throws RefusedException {
        return required(wanted, matchToRemove(wanted, gossip));
    }

    private static @Nullable Member matchToRemove(String wanted, GossipLoop gossip)
            throws RefusedException {
        boolean evicted =
                gossip.keyring().evictions().stream().anyMatch(it -> it.name().equals(wanted));
        return evicted
                ? match(wanted, gossip.view(), String::equals)
                : matchAnySpelling(wanted, gossip.view());
    }

    public static Member required(String wanted, @Nullable Member found) throws RefusedException {
        if (found == null) {
            throw RefusedException.of("no node named " + wanted, "see `warren peers`");
        }
        return found;
    }

    public static boolean isLocal(
            String wanted, MembersView view, BiPredicate<String, String> same) {
        return same.test(wanted, view.own().name())
                || same.test(wanted, view.own().id().toString());
    }

    /// Null if no node matches.
    ///
    /// @throws RefusedException if the local node or several nodes match
    public static @Nullable Member match(
            String wanted, MembersView view, BiPredicate<String, String> same)
            throws RefusedException {
        // A full ID wins, or a malicious member could hide behind a node named after its ID.
        for (Member member : view.members()) {
            if (same.test(wanted, member.id().toString())) {
                return member;
            }
        }
        List<Member> all = view.members().stream().filter(each -> is(each, wanted, same)).toList();
        List<Member> listed = all.stream().filter(each -> each.state().isListed()).toList();
        List<Member> found = listed.isEmpty() ? all : listed;
        boolean own = isLocal(wanted, view, same);
        if (own && found.isEmpty()) {
            throw Diagnosis.of("that is the local node")
                    .fix("leave the cluster", "warren leave")
                    .fix("evict this node from another node")
                    .refusal();
        }
        if (found.isEmpty()) {
            return null;
        }
        if (found.size() > 1 || own) {
            throw ambiguous(wanted, own ? view.own() : null, found);
        }
        return found.getFirst();
    }

    /// Like [#match], but a live node wins over vanished ephemeral nodes of the same name, which it
    /// has probably replaced.
    public static @Nullable Member matchLive(
            String wanted, MembersView view, BiPredicate<String, String> same)
            throws RefusedException {
        List<Member> others =
                view.members().stream().filter(it -> !it.isAbsentEphemeral()).toList();
        boolean replaced =
                others.stream().anyMatch(it -> it.state().isPresent() && is(it, wanted, same));
        return match(wanted, replaced ? new MembersView(view.own(), others) : view, same);
    }

    /// Like [#findToRemove], but a dead ephemeral node wins over live nodes of the same name.
    ///
    /// @return null if no node matches
    public static @Nullable Member matchToForget(String wanted, GossipLoop gossip)
            throws RefusedException {
        List<Member> dead =
                gossip.view().members().stream()
                        .filter(
                                it ->
                                        it.state() == MemberState.DEAD
                                                && it.record().name().equals(wanted))
                        .toList();
        return dead.size() == 1 && dead.getFirst().record().isEphemeral()
                ? dead.getFirst()
                : matchToRemove(wanted, gossip);
    }

    private static RefusedException ambiguous(
            String wanted, @Nullable NodeRecord own, List<Member> found) {
        List<String> ids = new ArrayList<>();
        if (own != null) {
            ids.add(own.id() + " (this node)");
        }
        for (Member member : found) {
            String state = member.state().name().toLowerCase(Locale.ROOT);
            ids.add(member.id() + " (" + state + ")");
        }
        return RefusedException.of(
                ids.size() + " nodes are called " + wanted + ": " + String.join(", ", ids),
                "specify one by its ID");
    }

    private static boolean is(Member member, String wanted, BiPredicate<String, String> same) {
        String id = member.id().toString();
        String prefix = id.substring(0, Math.min(id.length(), wanted.length()));
        return same.test(wanted, member.record().name())
                || (wanted.length() >= MIN_ID && same.test(wanted, prefix));
    }
}
