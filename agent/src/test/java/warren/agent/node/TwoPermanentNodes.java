// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.node.Agents.Agent;
import warren.agent.store.NodeFiles;
import warren.cluster.node.FastCurves;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.StateFiles;
import warren.net.PublicKey;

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

    /// Adds members that never answer to a stopped agent's records.
    private void addMembers(Agent agent, int count, MemberState state) throws IOException {
        Path file = agent.file(NodeFiles.RECORDS);
        StateFiles.Records saved = StateFiles.parseRecords(Files.readAllBytes(file));
        List<KnownNode> nodes = new ArrayList<>(saved.nodes());
        Random random = new Random(~seed);
        for (int i = 0; i < count; i++) {
            byte[] key = new byte[32];
            random.nextBytes(key);
            HostPort endpoint =
                    new HostPort("192.168." + (100 + i / 250) + "." + (1 + i % 250), 51820);
            NodeContent content =
                    new NodeContent(
                            1,
                            1,
                            "n" + i,
                            new PublicKey(key),
                            List.of(endpoint),
                            51821,
                            List.of(),
                            List.of(1));
            nodes.add(
                    new KnownNode(
                            NodeRecord.sign(
                                    content, Identity.generate(random), saved.cluster().id()),
                            state,
                            1));
        }
        Files.write(file, StateFiles.records(saved.cluster(), nodes));
    }

    void restartBothWith(int members, MemberState state) throws IOException {
        for (Agent agent : List.of(a, b)) {
            agent.powerOff();
            addMembers(agent, members, state);
        }
        a.restart();
        b.restart();
    }
}
