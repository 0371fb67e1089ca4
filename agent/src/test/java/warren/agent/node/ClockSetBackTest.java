// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.Eventually;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.cluster.node.Instance;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.PeerStatus;
import warren.control.Status;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// A node whose clock was ahead when its agent last started. A namespace has no clock of its own,
/// so the test changes the last start instead: the node's record says that it was tomorrow.
///
///     a 10.9.0.1 ──── b 10.9.0.2
@Tag("root")
@Tag("long")
class ClockSetBackTest {
    @AutoClose private final Lan lan = new Lan();

    private WarrenNode a;
    private WarrenNode b;

    @BeforeEach
    void connectTwoNodes() throws IOException {
        a = NodeMain.on(lan.machine("a", 1));
        b = NodeMain.on(lan.machine("b", 2));
        a.startAgent();
        b.startAgent();
        a.control().init(new InitRequest("a", null, List.of(), false));
        b.control()
                .join(
                        new JoinRequest(
                                a.control().token().token(), "b", List.of(), false, null, null));
        Eventually.holds("a sees b", () -> state(a).equals("alive"));
    }

    @Test
    void reportsTheClockAndRotatesTheKey() throws IOException {
        String before = key(b);
        b.stopAgent("TERM");
        startTomorrow();
        b.startAgent();
        Eventually.holds("b has a new key", () -> !key(b).equals(before));
        List<String> problems = b.control().status().problems();
        assertTrue(
                problems.stream().anyMatch(it -> it.startsWith("this machine's clock is 2")),
                problems::toString);
        Eventually.holds(
                "a knows the new key and sees b",
                () -> peer(a).publicKey().equals(key(b)) && state(a).equals("alive"));
        Eventually.holds("they speak", () -> peer(a).path().equals("direct"));
        String after = key(b);
        b.stopAgent("TERM");
        b.startAgent();
        assertEquals(after, key(b), "the clock is right, so the key stays");
        assertNotEquals(before, after);
        assertEquals(List.of(), b.control().status().problems());
        Eventually.holds("a sees b", () -> state(a).equals("alive"));
    }

    private void startTomorrow() throws IOException {
        NodeFiles files = new NodeFiles(StateDirectory.open(b.machine().file("/var/lib/warren")));
        SavedNode saved = Objects.requireNonNull(files.load());
        NodeContent last = saved.own().content();
        long tomorrow = Instant.now().getEpochSecond() + 86_400;
        NodeContent moved =
                new NodeContent(
                        last.sequence() + 1,
                        Instance.draw(tomorrow, new java.util.Random(1)),
                        last.name(),
                        last.wireguardKey(),
                        last.endpoints(),
                        last.joinPort(),
                        last.claims(),
                        last.epochs());
        NodeRecord record = NodeRecord.sign(moved, saved.identity(), saved.cluster().id());
        files.saveRecords(saved.cluster(), record, saved.others());
    }

    private static PeerStatus peer(WarrenNode node) throws IOException {
        return node.control().peers().getFirst();
    }

    private static String state(WarrenNode node) throws IOException {
        return peer(node).state();
    }

    private static String key(WarrenNode node) throws IOException {
        Status status = node.control().status();
        return Objects.requireNonNull(status.node()).publicKey();
    }
}
