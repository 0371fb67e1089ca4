// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.machine.configcheck.PortTable;
import warren.control.AgentClient;
import warren.control.Diagnosis;
import warren.control.RefusedException;

/// Explains that the agent is down because its configuration is invalid.
final class StartupFailure {

    private StartupFailure() {}

    /// Returns `refused` itself unless the agent is down and would reject `config`.
    static RefusedException explain(RefusedException refused, @Nullable Path config) {
        if (!AgentClient.isAgentDown(refused)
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
                    Diagnosis.of("the agent is not running and cannot start: " + e.getMessage())
                            .fix(
                                    "correct the file, then run `systemctl restart warren` or `warren agent`"),
                    refused.isRetryable());
        }
    }
}
