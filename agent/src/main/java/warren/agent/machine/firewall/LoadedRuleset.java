// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What an agent loaded into the kernel. It is saved so that the next agent can verify the table
/// even if `nft` no longer works. The file has the fingerprint, then one guarantee per line; a
/// truncated file only guarantees less.
///
/// @param fingerprint see [Nftables#fingerprint]
/// @param guarantees see [NftRuleset#guarantees]
record LoadedRuleset(String fingerprint, Set<String> guarantees) {
    private static final Logger LOG = System.getLogger(LoadedRuleset.class.getName());

    /// Whether it is safe to run with this ruleset instead of the wanted one.
    boolean covers(NftRuleset wanted) {
        return guarantees.containsAll(wanted.guarantees());
    }

    /// Returns null if the file is missing or unreadable.
    static @Nullable LoadedRuleset read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.isEmpty()) {
                return null;
            }
            return new LoadedRuleset(lines.getFirst(), Set.copyOf(lines.subList(1, lines.size())));
        } catch (IOException _) {
            return null;
        }
    }

    void save(Path file) {
        try {
            Files.writeString(file, fingerprint + "\n" + String.join("\n", guarantees) + "\n");
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot save the ruleset fingerprint reason={0}",
                    e.getMessage());
        }
    }
}
