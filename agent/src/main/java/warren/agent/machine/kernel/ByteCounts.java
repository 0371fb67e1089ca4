// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The traffic of a link or peer.
public record ByteCounts(long received, long sent) {
    public static final ByteCounts ZERO = new ByteCounts(0, 0);

    private static final int SENT_COLUMN = 8;

    /// Zero if this network namespace has no such link.
    public static ByteCounts ofLink(String name) throws IOException {
        return parse(
                Files.readAllLines(Path.of("/proc/self/net/dev"), StandardCharsets.ISO_8859_1),
                name);
    }

    static ByteCounts parse(List<String> lines, String name) {
        for (String line : lines) {
            if (line.strip().startsWith(name + ":")) {
                String[] columns = line.substring(line.indexOf(':') + 1).strip().split(" +", -1);
                return new ByteCounts(
                        Long.parseLong(columns[0]), Long.parseLong(columns[SENT_COLUMN]));
            }
        }
        return ZERO;
    }

    /// Wraps around instead of turning negative, because a compromised tunnel can report any count.
    public ByteCounts plus(ByteCounts other) {
        return new ByteCounts(
                (received + other.received) & Long.MAX_VALUE, (sent + other.sent) & Long.MAX_VALUE);
    }

    /// The increase since an earlier reading. A decrease means that the counters restarted at zero.
    public ByteCounts since(ByteCounts earlier) {
        return received < earlier.received || sent < earlier.sent
                ? this
                : new ByteCounts(received - earlier.received, sent - earlier.sent);
    }
}
