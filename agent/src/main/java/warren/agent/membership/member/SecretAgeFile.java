// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.node.NodeId;
import warren.control.Durations;

/// Keeps the age of the cluster secret across restarts, as `TAG AGE SAVED_AT NODE_ID` in seconds.
/// The wall clock only measures the time since the last write. Losing the file delays one rotation,
/// so errors do not stop the node. Not thread-safe.
final class SecretAgeFile {
    private static final Logger LOG = System.getLogger(SecretAgeFile.class.getName());
    private static final Pattern LINE =
            Pattern.compile("(-?\\d{1,10}) (\\d{1,18}) (-?\\d{1,18}) (\\w+)\n");
    private static final long SAVE_SECONDS = 3600;
    private static final long CLOCK_STEP_SECONDS = 60;

    private record Entry(int tag, long age, long savedAt) {
        /// Whether `next` follows from this entry, so that it need not be written.
        boolean implies(Entry next) {
            long elapsed = next.age - age;
            return tag == next.tag
                    && elapsed < SAVE_SECONDS
                    && Math.abs(next.savedAt - savedAt - elapsed) < CLOCK_STEP_SECONDS;
        }
    }

    private final StateDirectory directory;
    private final NodeId self;
    private @Nullable Entry last;

    SecretAgeFile(StateDirectory directory, NodeId self) {
        this.directory = directory;
        this.self = self;
    }

    /// The age of the secret with this tag; zero if it is unknown.
    Duration load(int tag, Instant now) {
        try {
            byte[] file = directory.read(NodeFiles.SECRET_AGE);
            if (file == null) {
                return Duration.ZERO;
            }
            Matcher line = LINE.matcher(new String(file, US_ASCII));
            if (!line.matches()) {
                throw new IOException(directory.path(NodeFiles.SECRET_AGE) + " is damaged");
            }
            // An older version's `leave` keeps the file, and every cluster's first tag is 1.
            if (!line.group(4).equals(self.toString()) || Long.parseLong(line.group(1)) != tag) {
                return Duration.ZERO;
            }
            long elapsed = Math.max(0, now.getEpochSecond() - Long.parseLong(line.group(3)));
            long age = Long.parseLong(line.group(2)) + elapsed;
            return Duration.ofSeconds(Math.min(age, Durations.MAX.toSeconds()));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "secret age restarts at zero reason={0}", e.getMessage());
            return Duration.ZERO;
        }
    }

    /// Makes the age start at zero when rotation is enabled again.
    void delete() {
        try {
            if (directory.read(NodeFiles.SECRET_AGE) != null) {
                directory.delete(NodeFiles.SECRET_AGE);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "secret age not deleted reason={0}", e.getMessage());
        }
    }

    /// Writes the file for a new secret, after a clock step, and otherwise once an hour.
    void update(int tag, Duration age, Instant now) {
        Entry next = new Entry(tag, age.toSeconds(), now.getEpochSecond());
        if (last != null && last.implies(next)) {
            return;
        }
        last = next;
        String line = tag + " " + next.age + " " + next.savedAt + " " + self + "\n";
        try {
            directory.write(NodeFiles.SECRET_AGE, line.getBytes(US_ASCII));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "secret age not saved reason={0}", e.getMessage());
        }
    }
}
