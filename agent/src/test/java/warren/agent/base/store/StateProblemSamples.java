// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.nio.file.Path;
import java.util.List;
import warren.control.Diagnosis;

/// Problems with state files, for `ProblemTextTest`.
public final class StateProblemSamples {
    private StateProblemSamples() {}

    public static List<Diagnosis> all() {
        Path state = Path.of("/var/lib/warren");
        String missing = StateProblems.MISSING;
        return List.of(
                StateProblems.damaged(state.resolve("identity"), missing, StateProblems.UNIQUE),
                StateProblems.damaged(state.resolve("secrets"), missing, StateProblems.SHARED),
                StateProblems.settings(
                        state.resolve("node.json"), missing, TestNodes.node("host-a", 1).own()),
                StateProblems.pendingPeers(state.resolve("pending-peers"), "wrong checksum"),
                StateProblems.containers(state.resolve(NodeFiles.CONTAINERS), false, "web, db"),
                StateProblems.recordsMissing(state.resolve(NodeFiles.RECORDS)),
                StateProblems.allMissing(state),
                StateProblems.unwritable(state, "Read-only file system"));
    }
}
