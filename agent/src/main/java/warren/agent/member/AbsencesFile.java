// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateDirectory;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;

/// Keeps across restarts how long each member has been dead, left or forgotten, as lines of
/// `ID SEQUENCE STATE SECONDS`. The time during which the agent is stopped does not count, so no
/// change of the wall clock can make a node seem dead for longer than it was. Losing the file only
/// restarts the durations, so errors do not stop the node. Confined to the gossip loop.
final class AbsencesFile {
    private static final Logger LOG = System.getLogger(AbsencesFile.class.getName());
    private static final Pattern LINE = Pattern.compile("(\\w+ \\d+ \\w+) (\\d{1,9})");

    /// The most that a crash takes from the durations.
    private static final long SAVE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final StateDirectory directory;
    private final Supplier<List<Member>> members;
    private final LongSupplier clock;
    private List<Member> saved = List.of();
    private long savedNanos;

    AbsencesFile(StateDirectory directory, Supplier<List<Member>> members, LongSupplier clock) {
        this.directory = directory;
        this.members = members;
        this.clock = clock;
        this.savedNanos = clock.getAsLong();
    }

    /// The durations of those nodes whose record and state are the same as when the file was
    /// written. An older release changes the records without updating this file.
    Map<NodeId, Duration> load(List<KnownNode> nodes) {
        Map<String, Duration> lines = read();
        Map<NodeId, Duration> absentFor = new HashMap<>();
        for (KnownNode node : nodes) {
            Duration duration = lines.get(key(node.record(), node.state()));
            if (duration != null) {
                absentFor.put(node.record().id(), duration);
            }
        }
        return absentFor;
    }

    private Map<String, Duration> read() {
        Map<String, Duration> lines = new HashMap<>();
        try {
            byte[] file = directory.read(NodeFiles.ABSENCES);
            for (String text :
                    file == null
                            ? List.<String>of()
                            : new String(file, US_ASCII).lines().toList()) {
                Matcher line = LINE.matcher(text);
                if (!line.matches()) {
                    throw new IOException(directory.path(NodeFiles.ABSENCES) + " is damaged");
                }
                lines.put(line.group(1), Duration.ofSeconds(Long.parseLong(line.group(2))));
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "durations of absences restart at zero reason={0}",
                    e.getMessage());
        }
        return lines;
    }

    /// Writes the file if a member has departed or returned since the last write.
    void saveIfChanged() {
        List<Member> absent = absent();
        if (!absent.equals(saved)) {
            write(absent);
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
        List<Member> absent = absent();
        if (!absent.isEmpty() || !saved.isEmpty()) {
            write(absent);
        }
    }

    private List<Member> absent() {
        return members.get().stream().filter(member -> !member.state().isPresent()).toList();
    }

    private void write(List<Member> absent) {
        long nowNanos = clock.getAsLong();
        String text =
                absent.stream().map(member -> line(member, nowNanos)).collect(Collectors.joining());
        try {
            if (absent.isEmpty()) {
                directory.delete(NodeFiles.ABSENCES);
            } else {
                directory.write(NodeFiles.ABSENCES, text.getBytes(US_ASCII));
            }
            saved = absent;
        } catch (IOException e) { // `status` reports the problem with the state directory
            LOG.log(Level.DEBUG, "absences not saved reason={0}", e.getMessage());
        }
    }

    private static String line(Member member, long nowNanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - member.stateSinceNanos());
        return key(member.record(), member.state()) + " " + seconds + "\n";
    }

    private static String key(NodeRecord record, MemberState state) {
        return record.id() + " " + record.sequence() + " " + state;
    }
}
