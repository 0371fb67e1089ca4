// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.StateFiles;
import warren.net.PublicKey;

/// Adds members that never respond to a stopped agent's records. Its tunnel still has them as
/// peers.
final class SavedMembers {
    private static final int MEMBERS = Integer.getInteger("warren.members", 1000);

    private SavedMembers() {}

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
