// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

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
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.NodeId;
import warren.control.Durations;

/// Keeps the [SecretLifetime] across restarts, as `LIMIT AGE SAVED_AT NODE_ID` in seconds, where a
/// limit of 0 stands for none. The wall clock only measures the time since the last write. Not
/// thread-safe.
public final class SecretLifetimeFile {
    private static final Logger LOG = System.getLogger(SecretLifetimeFile.class.getName());
    private static final Pattern LINE =
            Pattern.compile("(\\d{1,10}) (\\d{1,10}) (-?\\d{1,18}) (\\w+)\n");
    private static final SecretLifetime EXPIRED =
            new SecretLifetime(Duration.ofSeconds(1), Duration.ofSeconds(1));

    /// Bounds the age that a restart loses on a host whose clock starts in the past.
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

    private static final Duration CLOCK_STEP = Duration.ofMinutes(1);

    private record Entry(SecretLifetime lifetime, Instant savedAt) {
        /// Whether `next` follows from this entry, so that it need not be written.
        boolean implies(Entry next) {
            Duration elapsed = next.lifetime.age().minus(lifetime.age());
            Duration step = Duration.between(savedAt.plus(elapsed), next.savedAt).abs();
            return lifetime.hasExpired()
                    || (!next.lifetime.hasExpired()
                            && elapsed.compareTo(SAVE_INTERVAL) < 0
                            && step.compareTo(CLOCK_STEP) < 0);
        }
    }

    private final StateDirectory directory;
    private final NodeId self;
    private @Nullable Entry last;

    public SecretLifetimeFile(StateDirectory directory, NodeId self) {
        this.directory = directory;
        this.self = self;
    }

    /// Null if this node has saved no lifetime. If the file is damaged, the secret counts as
    /// expired.
    @Nullable SecretLifetime load(Instant now) throws IOException {
        byte[] file = directory.read(NodeFiles.SECRET_LIFETIME);
        if (file == null) {
            return null;
        }
        Matcher line = LINE.matcher(new String(file, US_ASCII));
        if (!line.matches()) {
            LOG.log(
                    Level.WARNING,
                    "the secret file counts as expired, because {0} is damaged",
                    directory.path(NodeFiles.SECRET_LIFETIME));
            return EXPIRED;
        }
        if (!line.group(4).equals(self.toString())) { // an older version's `leave` keeps the file
            return null;
        }
        long limit = Long.parseLong(line.group(1));
        long elapsed = Math.max(0, now.getEpochSecond() - Long.parseLong(line.group(3)));
        return new SecretLifetime(
                limit == 0 ? null : bounded(limit),
                bounded(Long.parseLong(line.group(2)) + elapsed));
    }

    /// Sums of the results do not overflow in nanoseconds.
    private static Duration bounded(long seconds) {
        return Duration.ofSeconds(Math.min(seconds, Durations.MAX.toSeconds()));
    }

    public void save(SecretLifetime lifetime, Instant now) throws IOException {
        Duration limit = lifetime.limit();
        String line =
                (limit == null ? 0 : limit.toSeconds())
                        + " "
                        + lifetime.age().toSeconds()
                        + " "
                        + now.getEpochSecond()
                        + " "
                        + self
                        + "\n";
        directory.write(NodeFiles.SECRET_LIFETIME, line.getBytes(US_ASCII));
    }

    /// Saves at the expiry, after a clock step, and otherwise every ten minutes.
    void update(SecretLifetime lifetime, Instant now) {
        Entry next = new Entry(lifetime, now);
        if (last != null && last.implies(next)) {
            return;
        }
        last = next;
        try {
            save(lifetime, now);
        } catch (IOException e) { // the previous entry still leads to the same deadline
            LOG.log(Level.WARNING, "secret lifetime not saved reason={0}", e.getMessage());
        }
    }
}
