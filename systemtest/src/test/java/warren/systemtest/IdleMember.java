// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.StateFiles;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.net.PublicKey;

/// `./dev bench member`: the cost of an idle agent that knows a thousand members. The others are
/// fake and never respond, but the tunnel still has them as peers.
@Tag("root")
final class IdleMember {
    private static final int MEMBERS = Integer.getInteger("warren.members", 1000);

    /// The first minutes include start-up.
    private static final int MINUTES = 5;

    @Test
    void costs() throws IOException, InterruptedException {
        try (Lan lan = new Lan()) {
            WarrenNode node = Dist.node(lan, "a", 1);
            lan.gateway("out", 254);
            node.init();
            node.stopAgent("TERM");
            addMembers(node.machine().file("/var/lib/warren/records"));
            node.startAgent();
            NodeTable table = new NodeTable(1);
            for (int minute = 0; minute < MINUTES; minute++) {
                table.watch(List.of(node), Duration.ofMinutes(1));
            }
        }
    }

    static void addMembers(Path file) throws IOException {
        StateFiles.Records saved = StateFiles.parseRecords(Files.readAllBytes(file));
        List<KnownNode> nodes = new ArrayList<>(saved.nodes());
        Random random = new Random(1);
        for (int i = 2; i <= MEMBERS; i++) {
            NodeRecord record =
                    NodeRecord.sign(
                            content(i, random), Identity.generate(random), saved.cluster().id());
            nodes.add(new KnownNode(record, MemberState.ALIVE, 1));
        }
        Files.write(file, StateFiles.records(saved.cluster(), nodes));
    }

    static NodeContent content(int i, Random random) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        HostPort at = HostPort.parse("10.200." + i / 250 + "." + (i % 250 + 1), 51820);
        return new NodeContent(
                1, i, "n" + i, new PublicKey(key), List.of(at), 51821, List.of(), List.of(1));
    }
}
