// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.StateProblems;
import warren.control.Diagnosis;

/// Problems that appear before or while a node starts, for `ProblemTextTest`.
public final class NodeStartSamples {
    private NodeStartSamples() {}

    public static List<Diagnosis> all() {
        var inUse = new IOException("Address already in use by nginx (PID 812)");
        var full =
                StateProblems.notSaved(
                        Path.of("/var/lib/warren/records"),
                        "No space left on device",
                        new IOException());
        return List.of(
                ClockWatch.behind(7500, Instant.parse("2026-03-01T12:00:00Z")),
                Preflight.noTun(),
                Preflight.noEndpoint(),
                Preflight.portTaken(ProblemCode.JOIN_PORT_IN_USE, "TCP 51821", inUse),
                Restart.needsNewKey(full),
                Restart.rotationUnfinished(full));
    }
}
