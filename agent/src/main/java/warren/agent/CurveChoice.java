// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/// Lets libcrypto compute the agent's curves, unless the library crashed an earlier agent. A broken
/// library would otherwise crash every agent that systemd starts, although it is optional.
///
/// A marker file exists while the library loads and runs its self-test. An agent that finds the
/// file uses the JDK's curves. The file is in the run directory, so a reboot tries again.
final class CurveChoice {
    private static final Logger LOG = System.getLogger(CurveChoice.class.getName());

    static final String MARKER = "libcrypto-crashed";

    private CurveChoice() {}

    /// The caller holds the agent's lock.
    ///
    /// @param install loads and tests the library, and returns whether the library works
    static void choose(Path runDirectory, BooleanSupplier install) throws IOException {
        Path marker = runDirectory.resolve(MARKER);
        if (Files.exists(marker)) {
            LOG.log(
                    Level.WARNING,
                    "not using libcrypto, because an earlier agent crashed while loading it;"
                            + " to try again, delete {0} and restart the agent",
                    marker);
            return;
        }
        Files.createFile(marker);
        boolean installed = install.getAsBoolean();
        Files.delete(marker);
        if (!installed) {
            LOG.log(
                    Level.INFO,
                    "no libcrypto with X25519 and Ed25519; in a large cluster, this node starts"
                            + " slowly");
        }
    }
}
