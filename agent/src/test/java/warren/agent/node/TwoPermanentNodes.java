// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.FastCurves;
import warren.cluster.node.MemberState;

/// The fixture of tests that add members to two whole agents, `a` and `b`, in virtual time.
@ExtendWith(FastCurves.class)
abstract class TwoPermanentNodes {
    final long seed = Long.getLong("warren.seed", 1);

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose Agents agents;
    Agent a;
    Agent b;

    @BeforeEach
    void twoPermanentNodes() throws IOException {
        agents = new Agents(directory, seed);
        a = agents.init("a");
        b = agents.join("b", a);
        pass(20);
    }

    void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    void restartBothWith(int members, MemberState state) throws IOException {
        for (Agent agent : List.of(a, b)) {
            agent.powerOff();
            new AbsentMembers(members, "192.168.100", ~seed)
                    .saveIn(agent.file(NodeFiles.RECORDS), state);
        }
        a.restart();
        b.restart();
    }
}
