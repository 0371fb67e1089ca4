// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.PeerCount;
import warren.paths.Contact;

/// Which peers this node reaches, determined without sending anything.
///
/// @param silent the peers that do not answer, the longest silent first. They count as neither
///     connected nor idle. Neither do absent ephemeral nodes, which are not in this list
record Connections(PeerCount count, List<SilentPeer> silent) {
    /// @param unanswered since when peers have not answered gossip pings, on the clock of
    ///     `nowNanos`
    static Connections of(
            List<Member> members,
            Function<NodeId, Contact> contacts,
            Map<NodeId, Long> unanswered,
            Predicate<NodeId> carriesTraffic,
            Instant now,
            long nowNanos) {
        List<SilentPeer> silent = new ArrayList<>();
        int connected = 0;
        int idle = 0;
        for (Member member : members) {
            if (member.isAbsentEphemeral()) {
                continue;
            }
            Contact contact = contacts.apply(member.id());
            Long pinged = unanswered.get(member.id());
            Instant since = contact.silentSince(now);
            if (pinged != null) {
                since = earlier(since, now.minusNanos(nowNanos - pinged));
            }
            if (member.state() == MemberState.DEAD) {
                since = earlier(since, now.minusNanos(nowNanos - member.stateSinceNanos()));
            }
            if (!carriesTraffic.test(member.id())) {
                since = earlier(since, now);
            }
            if (since != null) {
                silent.add(new SilentPeer(member, since));
            } else if (contact.isConnected(now)) {
                connected++;
            } else {
                idle++;
            }
        }
        silent.sort(Comparator.comparing(SilentPeer::since));
        return new Connections(new PeerCount(members.size(), connected, idle), silent);
    }

    /// Moves the start of each silence forward to the peer's last reply, if that is later.
    Connections after(Map<NodeId, Instant> answered) {
        List<SilentPeer> dated = new ArrayList<>();
        for (SilentPeer each : silent) {
            Instant last = answered.getOrDefault(each.id(), each.since());
            dated.add(last.isAfter(each.since()) ? new SilentPeer(each.member(), last) : each);
        }
        dated.sort(Comparator.comparing(SilentPeer::since));
        return new Connections(count, dated);
    }

    private static Instant earlier(@Nullable Instant one, Instant other) {
        return one != null && one.isBefore(other) ? one : other;
    }
}
