// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.control.Durations;

/// Keeps the age of something across restarts, as `LABEL AGE SAVED_AT NODE_ID` in seconds. The wall
/// clock only measures the time since the last write. Not thread-safe.
public final class AgeFile {
    private static final Pattern LINE =
            Pattern.compile("(-?\\d{1,10}) (\\d{1,18}) (-?\\d{1,18}) (\\w+)\n");
    private static final Entry NONE = new Entry(0, 0, 0, "");
    private static final long CLOCK_STEP_SECONDS = 60;

    /// @param label the number that the file's owner keeps beside the age, such as a secret's tag
    public record Age(long label, Duration duration) {}

    private record Entry(long label, long age, long savedAt, String node) {}

    private final StateFile<Entry> file;
    private final NodeId self;
    private Entry last = NONE;

    public AgeFile(StateDirectory directory, String name, NodeId self) {
        this.file = new StateFile<>(directory, name, NONE, AgeFile::parse, AgeFile::encode);
        this.self = self;
    }

    /// Null if this node has saved no age. An older version's `leave` keeps another node's file.
    ///
    /// @throws IllegalArgumentException if the file is damaged
    public @Nullable Age load(Instant now) throws IOException {
        Entry saved = file.load();
        long age = saved.age + Math.max(0, now.getEpochSecond() - saved.savedAt);
        return saved.node.equals(self.toString())
                ? new Age(saved.label, Duration.ofSeconds(Math.min(age, Durations.MAX.toSeconds())))
                : null;
    }

    public void save(Age age, Instant now) throws IOException {
        file.save(entry(age, now));
    }

    /// Writes the file for a new label, after a clock step, and otherwise once per interval. A
    /// failure is only logged, because the previous entry still leads to the same age.
    public void update(Age age, Instant now, Duration interval) {
        Entry next = entry(age, now);
        long elapsed = next.age - last.age;
        if (last.equals(NONE)
                || next.label != last.label
                || elapsed >= interval.toSeconds()
                || Math.abs(next.savedAt - last.savedAt - elapsed) >= CLOCK_STEP_SECONDS) {
            last = next;
            file.trySave(next);
        }
    }

    public void delete() {
        file.trySave(NONE);
    }

    private Entry entry(Age age, Instant now) {
        return new Entry(
                age.label, age.duration.toSeconds(), now.getEpochSecond(), self.toString());
    }

    private static Entry parse(byte[] file) {
        Matcher line = LINE.matcher(new String(file, US_ASCII));
        if (!line.matches()) {
            throw new IllegalArgumentException("the file is damaged");
        }
        return new Entry(
                Long.parseLong(line.group(1)),
                Long.parseLong(line.group(2)),
                Long.parseLong(line.group(3)),
                line.group(4));
    }

    private static byte[] encode(Entry entry) {
        return (entry.label + " " + entry.age + " " + entry.savedAt + " " + entry.node + "\n")
                .getBytes(US_ASCII);
    }
}
