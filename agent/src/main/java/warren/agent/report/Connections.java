// SPDX-License-Identifier: Apache-2.0
package warren.agent.report;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.PeerCount;

/// Which peers this node reaches: the numbers, and the sentences for `status`. Immutable, pure.
///
/// @param silent peers that do not answer, the longest silent first
public record Connections(PeerCount count, List<Silent> silent) {
    /// How many silent peers are named. The rest is only counted: if a whole site is cut off, the
    /// first lines are enough.
    private static final int NAMED = 4;

    /// Digits of an id, as in `warren peers`.
    private static final int SHORT_ID = 8;

    /// Whose packets arrive so long after it was declared dead is not. What came before may be seen
    /// some seconds late.
    private static final Duration AFTERLIFE = Duration.ofSeconds(30);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// @param id the peer's
    /// @param handle identifies the peer: its name if unique, else the beginning of its id
    /// @param state see [#state]
    /// @param heard whether its packets arrive all the same
    /// @param agentless whether its tunnel answers, and only its agent does not
    record Silent(
            NodeId id,
            String name,
            String handle,
            MemberState state,
            boolean heard,
            boolean agentless,
            Instant since) {}

    /// @param own this node's name
    /// @param members all except those that left
    /// @param nowNanos the same moment as `now`, on the clock of the members' states
    static Connections of(
            String own,
            List<Member> members,
            Map<NodeId, PeerWatch.Contact> contacts,
            Instant now,
            long nowNanos) {
        List<Silent> silent = new ArrayList<>();
        int connected = 0;
        int idle = 0;
        Map<String, Long> bearers =
                Stream.concat(Stream.of(own), members.stream().map(each -> each.record().name()))
                        .collect(groupingBy(identity(), counting()));
        for (Member member : members) {
            var contact = contacts.get(member.id());
            Instant since = silentSince(member, contact, now, nowNanos);
            boolean reached =
                    contact != null
                            && contact.isConnected(now)
                            && (since == null
                                    || contact.sinceNews().isAfter(since.plus(AFTERLIFE)));
            if (reached) {
                connected++;
            } else if (since == null) {
                idle++;
            }
            if (since != null) {
                String name = member.record().name();
                boolean alone = Objects.equals(bearers.get(name), 1L);
                silent.add(
                        new Silent(
                                member.id(),
                                name,
                                alone ? name : member.id().toString().substring(0, SHORT_ID),
                                state(member, since, now),
                                contact != null && contact.trying() != null,
                                reached,
                                since));
            }
        }
        silent.sort(Comparator.comparing(Silent::since).thenComparing(Silent::name));
        return new Connections(new PeerCount(members.size(), connected, idle), silent);
    }

    /// Since when the peer has been silent; null if it is not. A dead peer counts as silent: this
    /// node or others have tried to reach it.
    private static @Nullable Instant silentSince(
            Member member, PeerWatch.@Nullable Contact contact, Instant now, long nowNanos) {
        Instant since = contact == null ? null : contact.silentSince(now);
        if (since != null) {
            return since;
        }
        return member.state() == MemberState.DEAD
                ? now.minusNanos(nowNanos - member.stateSinceNanos())
                : null;
    }

    /// How gossip sees a silent peer, but dead only once it is known whether its tunnel answers.
    /// Who is told to forget it before may cut off its containers.
    private static MemberState state(Member member, Instant since, Instant now) {
        boolean early = since.plus(AFTERLIFE.multipliedBy(2)).isAfter(now);
        return early && member.state() == MemberState.DEAD ? MemberState.SUSPECT : member.state();
    }

    /// Without the silent peers that `status` explains otherwise.
    public Connections without(Set<NodeRecord> explained) {
        Set<NodeId> ids = explained.stream().map(NodeRecord::id).collect(toSet());
        return new Connections(
                count, silent.stream().filter(peer -> !ids.contains(peer.id)).toList());
    }

    /// Describes the silent peers, and what to do.
    ///
    /// @param port the tunnel's UDP port
    public List<String> problems(int port) {
        if (silent.size() > 1 && silent.size() == count.total() && count.connected() == 0) {
            return List.of(
                    "no other node has answered since "
                            + TIME.format(silent.getLast().since)
                            + "; if they are running, check this node's network and that UDP "
                            + port
                            + " is open in both directions");
        }
        List<String> sentences = new ArrayList<>();
        silent.stream().limit(NAMED).forEach(each -> sentences.add(sentence(each, port)));
        if (silent.size() > NAMED) {
            int more = silent.size() - NAMED;
            sentences.add("and " + more + " more peers do not answer; `warren peers` lists all");
        }
        return sentences;
    }

    private static String sentence(Silent peer, int port) {
        String who =
                peer.name.equals(peer.handle) ? peer.name : peer.name + " (" + peer.handle + ")";
        if (peer.agentless) {
            return ("the agent of %s has not answered since %s, though its tunnel is up;"
                            + " start that agent, or allow traffic from the tunnel interface in"
                            + " that host's firewall")
                    .formatted(who, TIME.format(peer.since));
        }
        return who
                + " has not answered since "
                + TIME.format(peer.since)
                + new Silence(peer.handle, peer.state, peer.heard, port).remedy("this node");
    }
}
