// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.agent.config.AgentConfig;
import warren.agent.port.PortTable;
import warren.control.Problem;
import warren.control.RefusedException;

/// Explains that the agent is down because its configuration is invalid.
final class StartupFailure {
    private static final String NOT_RUNNING = "the agent is not running";

    private StartupFailure() {}

    /// Returns `refused` itself unless the agent is down and would reject `config`.
    static RefusedException explain(RefusedException refused, @Nullable Path config) {
        if (!refused.problem().error().startsWith(NOT_RUNNING)
                || config == null
                || !Files.isRegularFile(config)
                || !Files.isReadable(config)) {
            return refused;
        }
        try {
            new PortTable(AgentConfig.load(config)).requireNoCollision(config);
            return refused;
        } catch (IOException e) {
            return new RefusedException(
                    new Problem(
                            NOT_RUNNING + " and cannot start: " + e.getMessage(),
                            "correct the file, then run `systemctl restart warren` or `warren agent`",
                            refused.problem().retryable()));
        }
    }
}
