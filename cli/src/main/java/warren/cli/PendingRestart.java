// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.control.ControlClient;

/// Points out settings that the running agent has not read. That is no problem of the node, so it
/// changes no exit code.
final class PendingRestart {
    private PendingRestart() {}

    static void report(Console console) {
        Path config = console.config();
        if (config != null && isNewer(config, ControlClient.SOCKET)) {
            console.err()
                    .println(
                            "note: "
                                    + config
                                    + " has changed since the agent started; apply it with `systemctl restart warren`");
        }
    }

    /// @param socket which the agent creates when it starts
    private static boolean isNewer(Path config, Path socket) {
        try {
            return Files.getLastModifiedTime(config).compareTo(Files.getLastModifiedTime(socket))
                    > 0;
        } catch (IOException _) {
            return false; // there is no file, or no agent
        }
    }
}
