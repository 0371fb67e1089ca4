// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.net.PublicKey;

/// The file `key-age`: one line `PUBLIC-KEY EPOCH-SECONDS [requested|clock]`. The line is ignored
/// unless it names the current key, so this file and the key file need not change atomically.
///
/// @param pending the reason for an unscheduled rotation that has not happened yet
record KeyAge(PublicKey key, Instant created, @Nullable RotationReason pending) {
    private static final Pattern LINE =
            Pattern.compile("(\\S+) (\\d{1,12})(?: (requested|clock))?\\s*");

    /// Reads the key's age. If `key-age` does not name the key, as after an upgrade or a crash,
    /// uses the key file's modification time.
    static KeyAge load(StateDirectory directory, PublicKey key) throws IOException {
        byte[] file = directory.read(NodeFiles.KEY_AGE);
        Matcher line = LINE.matcher(file == null ? "" : new String(file, US_ASCII));
        if (line.matches() && key.toBase64().equals(line.group(1))) {
            Instant created = Instant.ofEpochSecond(Long.parseLong(line.group(2)));
            String reason = line.group(3);
            RotationReason pending =
                    reason == null ? null : RotationReason.valueOf(reason.toUpperCase(Locale.ROOT));
            return new KeyAge(key, created, pending);
        }
        Path keyFile = directory.path(NodeFiles.TUNNEL_KEY);
        return new KeyAge(key, Files.getLastModifiedTime(keyFile).toInstant(), null);
    }

    KeyAge withPending(RotationReason reason) {
        return pending == RotationReason.CLOCK ? this : new KeyAge(key, created, reason);
    }

    void save(StateDirectory directory) throws IOException {
        String reason = pending == null ? "" : " " + pending.label();
        String line = key.toBase64() + " " + created.getEpochSecond() + reason + "\n";
        directory.write(NodeFiles.KEY_AGE, line.getBytes(US_ASCII));
    }

    /// When the key is to be replaced: up to a tenth of the period early.
    Instant due(Duration period) {
        return created.plus(period).minus(jitter(period.dividedBy(10)));
    }

    /// A pseudo-random fraction of `range`. The same key always gives the same fraction.
    Duration jitter(Duration range) {
        return range.multipliedBy(ByteBuffer.wrap(key.toBytes()).getChar())
                .dividedBy(1 << Character.SIZE);
    }
}
