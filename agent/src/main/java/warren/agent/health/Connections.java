// SPDX-License-Identifier: Apache-2.0
package warren.agent.health;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.PeerCount;

/// Which peers this node reaches, judged without sending anything.
///
/// @param silent the peers that do not answer, the longest silent first. They count as neither
/// connected nor idle
record Connections(PeerCount count, List<Suspect> silent) {
    /// @param unanswered since when peers have not answered gossip pings, on the clock of
    /// `nowNanos`
    static Connections of(
            List<Member> members,
            Map<NodeId, PeerWatch.Contact> contacts,
            Map<NodeId, Long> unanswered,
            Instant now,
            long nowNanos) {
        List<Suspect> silent = new ArrayList<>();
        int connected = 0;
        for (Member member : members) {
            PeerWatch.Contact contact = contacts.get(member.id());
            Long pinged = unanswered.get(member.id());
            Optional<Instant> since =
                    Stream.of(
                                    contact == null ? null : contact.silentSince(now),
                                    pinged == null ? null : now.minusNanos(nowNanos - pinged),
                                    member.state() == MemberState.DEAD
                                            ? now.minusNanos(nowNanos - member.stateSinceNanos())
                                            : null)
                            .flatMap(Stream::ofNullable)
                            .min(Instant::compareTo);
            if (since.isPresent()) {
                silent.add(new Suspect(member, since.get()));
            } else if (contact != null && contact.isConnected(now)) {
                connected++;
            }
        }
        silent.sort(Comparator.comparing(Suspect::since));
        return new Connections(
                new PeerCount(
                        members.size(), connected, members.size() - connected - silent.size()),
                silent);
    }
}
