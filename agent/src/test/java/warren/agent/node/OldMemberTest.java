// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.Capability;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
final class OldMemberTest {
    @Test
    void aMemberThatIsTooOldIsNamedUntilItIsForgotten(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, Long.getLong("warren.seed", 1))) {
            Agents.Agent a = agents.init("a");
            Agents.Agent old = agents.join("old", a);
            agents.pass(Duration.ofSeconds(10));
            assertEquals(List.of(), mismatches(a));

            old.rollBack(Capability.EXPIRY, a);
            agents.pass(Duration.ofMinutes(1));
            assertEquals(List.of("old runs Warren " + NodeRecord.currentVersion()), mismatches(a));
            assertEquals(
                    List.of("old"),
                    a.daemon().call(Routes.NETWORKS).outdated().stream()
                            .map(NodeRef::name)
                            .toList());

            a.daemon().call(Routes.FORGET, new NodeRequest("old"));
            agents.pass(Duration.ofMinutes(1));
            assertEquals(List.of(), mismatches(a));
        }
    }

    private static List<String> mismatches(Agents.Agent agent) {
        return agent.diagnoses().stream()
                .filter(ProblemCode.VERSION_MISMATCH::matches)
                .map(Diagnosis::summary)
                .toList();
    }
}
