// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateDirectory;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;

/// Keeps what the records file cannot hold about departed members. Each line is one of:
///
/// ```
/// ID SEQUENCE STATE SECONDS         how long a member has been dead, left or forgotten
/// ID SEQUENCE DROPPED INCARNATION   a member whose tombstone is gone
/// ID SEQUENCE EXPIRED INCARNATION   the same, for an ephemeral member that did not leave
/// ```
///
/// The time during which the agent is stopped does not count, so no change of the wall clock can
/// make a node seem dead for longer than it was. The node can run without the file, so errors do
/// not stop it. Confined to the gossip loop.
final class AbsencesFile {
    private static final Logger LOG = System.getLogger(AbsencesFile.class.getName());
    private static final Pattern LINE =
            Pattern.compile("([0-9a-f]{20}) (\\d{1,19}) ([A-Z]+) (\\d{1,9})");
    private static final String DROPPED = "DROPPED";
    private static final String EXPIRED = "EXPIRED";

    /// The most that a crash takes from the durations.
    private static final long SAVE_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Key(NodeId id, long sequence, String state) {
        String line(long number) {
            return id + " " + sequence + " " + state + " " + number + "\n";
        }
    }

    private record Content(List<Member> absent, List<DroppedMember> dropped) {
        static final Content EMPTY = new Content(List.of(), List.of());
    }

    private final StateDirectory directory;
    private final Gossip gossip;
    private final LongSupplier clock;
    private Content saved = Content.EMPTY;
    private long savedNanos;

    AbsencesFile(StateDirectory directory, Gossip gossip, LongSupplier clock) {
        this.directory = directory;
        this.gossip = gossip;
        this.clock = clock;
        this.savedNanos = clock.getAsLong();
    }

    /// Restores the saved members in gossip. A duration applies only if the node's record and state
    /// match, because an older release changes the records without updating this file.
    void restore(List<KnownNode> nodes) {
        Map<Key, Integer> lines = read();
        Map<NodeId, Duration> absentFor = new HashMap<>();
        for (KnownNode node : nodes) {
            NodeId id = node.record().id();
            Integer seconds = lines.get(new Key(id, node.record().sequence(), node.state().name()));
            if (seconds != null) {
                absentFor.put(id, Duration.ofSeconds(seconds));
            }
        }
        gossip.restore(nodes, absentFor, clock.getAsLong());
        List<DroppedMember> dropped = new ArrayList<>();
        lines.forEach(
                (key, incarnation) -> {
                    boolean expired = key.state.equals(EXPIRED);
                    if (expired || key.state.equals(DROPPED)) {
                        dropped.add(new DroppedMember(key.id, key.sequence, incarnation, expired));
                    }
                });
        gossip.restoreDroppedMembers(dropped);
    }

    /// The lines up to the first damaged one, in order.
    private Map<Key, Integer> read() {
        Map<Key, Integer> lines = new LinkedHashMap<>();
        try {
            byte[] file =
                    Objects.requireNonNullElse(directory.read(NodeFiles.ABSENCES), new byte[0]);
            for (String text : new String(file, US_ASCII).lines().toList()) {
                Matcher line = LINE.matcher(text);
                if (!line.matches()) {
                    throw new IOException(directory.path(NodeFiles.ABSENCES) + " is damaged");
                }
                Key key =
                        new Key(
                                NodeId.parse(line.group(1)),
                                Long.parseUnsignedLong(line.group(2)),
                                line.group(3));
                lines.put(key, Integer.parseInt(line.group(4)));
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "saved absences ignored reason={0}", e.getMessage());
        }
        return lines;
    }

    /// Writes the file if a member has departed or returned since the last write.
    void saveIfChanged() {
        Content content = current();
        if (!content.equals(saved)) {
            write(content);
        }
    }

    void saveIfDue(long nowNanos) {
        if (nowNanos - savedNanos >= SAVE_NANOS) {
            save();
        }
    }

    /// Writes the current durations.
    void save() {
        savedNanos = clock.getAsLong();
        write(current());
    }

    private Content current() {
        List<Member> absent =
                gossip.members().stream().filter(it -> !it.state().isPresent()).toList();
        return new Content(absent, gossip.droppedMembers());
    }

    private void write(Content content) {
        StringBuilder text = new StringBuilder();
        for (Member member : content.absent) {
            Key key = new Key(member.id(), member.record().sequence(), member.state().name());
            text.append(
                    key.line(
                            TimeUnit.NANOSECONDS.toSeconds(
                                    clock.getAsLong() - member.stateSinceNanos())));
        }
        for (DroppedMember member : content.dropped) {
            text.append(
                    new Key(member.id(), member.sequence(), member.expired() ? EXPIRED : DROPPED)
                            .line(member.incarnation()));
        }
        try {
            if (text.isEmpty()) {
                directory.delete(NodeFiles.ABSENCES);
            } else {
                directory.write(NodeFiles.ABSENCES, text.toString().getBytes(US_ASCII));
            }
            saved = content;
        } catch (IOException e) { // `status` reports the problem with the state directory
            LOG.log(Level.DEBUG, "absences not saved reason={0}", e.getMessage());
        }
    }
}
