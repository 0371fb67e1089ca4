// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// What the records file cannot hold about departed members, and its encoding. Each line is one of:
///
/// ```
/// ID SEQUENCE STATE SECONDS         how long a member has been dead, left or forgotten
/// ID SEQUENCE DROPPED INCARNATION   a member whose tombstone is gone
/// ID SEQUENCE EXPIRED INCARNATION   the same, for an ephemeral member that did not leave
/// ```
///
/// A worker's line ends with its [NodeRecord#workerTerms]. Version 0.3.0 skips such a line, and so
/// does not take the worker for an admin.
///
/// The time during which the agent is stopped does not count, so no change of the wall clock can
/// make a node seem dead for longer than it was.
///
/// @param dropped the earliest first
record Absences(Map<Key, Duration> durations, List<DroppedMember> dropped) {
    static final Absences NONE = new Absences(Map.of(), List.of());

    private static final Pattern LINE =
            Pattern.compile("([0-9a-f]{20}) (\\d{1,19}) ([A-Z]+) (\\d{1,9})(?: ([0-9a-f]{64}))?");
    private static final String DROPPED = "DROPPED";
    private static final String EXPIRED = "EXPIRED";

    /// The first three fields of a line.
    record Key(NodeId id, long sequence, String state) {
        static Key of(NodeRecord record, MemberState state) {
            return new Key(record.id(), record.sequence(), state.name());
        }

        private String line(long number) {
            return id + " " + Long.toUnsignedString(sequence) + " " + state + " " + number;
        }
    }

    static Absences of(List<Member> absent, List<DroppedMember> dropped, long nowNanos) {
        Map<Key, Duration> durations = new LinkedHashMap<>();
        for (Member member : absent) {
            durations.put(
                    Key.of(member.record(), member.state()),
                    Duration.ofNanos(nowNanos - member.stateSinceNanos()));
        }
        return new Absences(durations, dropped);
    }

    /// Skips damaged lines.
    ///
    /// @param onDamage receives the number of each such line, starting at 1
    static Absences parse(byte[] file, IntConsumer onDamage) {
        Map<Key, Duration> durations = new LinkedHashMap<>();
        List<DroppedMember> dropped = new ArrayList<>();
        List<String> lines = new String(file, US_ASCII).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i));
            if (!line.matches()) {
                onDamage.accept(i + 1);
                continue;
            }
            NodeId id = NodeId.parse(line.group(1));
            long sequence = Long.parseUnsignedLong(line.group(2));
            String state = line.group(3);
            int number = Integer.parseInt(line.group(4));
            if (state.equals(EXPIRED) || state.equals(DROPPED)) {
                dropped.add(
                        new DroppedMember(
                                id, sequence, number, state.equals(EXPIRED), line.group(5)));
            } else {
                durations.put(new Key(id, sequence, state), Duration.ofSeconds(number));
            }
        }
        return new Absences(durations, dropped);
    }

    byte[] encode() {
        StringBuilder text = new StringBuilder();
        durations.forEach(
                (key, duration) -> text.append(key.line(duration.toSeconds())).append('\n'));
        for (DroppedMember member : dropped) {
            Key key = new Key(member.id(), member.sequence(), member.expired() ? EXPIRED : DROPPED);
            String terms = member.workerTerms();
            text.append(key.line(member.incarnation()))
                    .append(terms == null ? "\n" : " " + terms + "\n");
        }
        return text.toString().getBytes(US_ASCII);
    }

    /// How long the saved nodes have been absent. A duration applies only if the node's record and
    /// state match, because an older release changes the records without updating the absences.
    Map<NodeId, Duration> durationsOf(List<KnownNode> nodes) {
        Map<NodeId, Duration> byNode = new HashMap<>();
        for (KnownNode node : nodes) {
            Duration duration = durations.get(Key.of(node.record(), node.state()));
            if (duration != null) {
                byNode.put(node.record().id(), duration);
            }
        }
        return byNode;
    }
}
