// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.StateFiles;
import warren.lab.LabException;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;

/// Members that own a block each and never respond.
final class SilentMembers {
    private static final int FIRST_BLOCK = (int) IpAddress.parse("10.100.64.0").low();

    /// Later than the claims of the real nodes, which therefore keep their blocks.
    private static final long CLAIM_TIME = 100_000;

    private SilentMembers() {}

    /// Restarts the agents with these members in their saved state.
    static void add(List<WarrenNode> nodes, int count) {
        nodes.forEach(node -> node.stopAgent("TERM"));
        nodes.forEach(node -> save(node, count));
        nodes.forEach(WarrenNode::startAgent);
    }

    private static void save(WarrenNode node, int count) {
        Path file = node.machine().file("/var/lib/warren/records");
        try {
            StateFiles.Records saved = StateFiles.parseRecords(Files.readAllBytes(file));
            Map<NodeId, KnownNode> nodes = new LinkedHashMap<>();
            saved.nodes().forEach(known -> nodes.put(known.record().id(), known));
            Random random = new Random(1);
            for (int i = 0; i < count; i++) {
                NodeRecord record =
                        NodeRecord.sign(
                                content(i, random),
                                Identity.generate(random),
                                saved.cluster().id());
                nodes.put(record.id(), new KnownNode(record, MemberState.DEAD, 1));
            }
            Files.write(file, StateFiles.records(saved.cluster(), List.copyOf(nodes.values())));
        } catch (IOException e) {
            throw new LabException(file + ": " + e.getMessage(), e);
        }
    }

    private static NodeContent content(int number, Random random) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        HostPort endpoint =
                HostPort.parse("10.200." + number / 250 + "." + (number % 250 + 1), 51820);
        Claim block =
                new Claim(new IpPrefix(IpAddress.v4(FIRST_BLOCK + 16 * number), 28), CLAIM_TIME);
        return new NodeContent(
                1,
                1,
                "n" + number,
                new PublicKey(key),
                List.of(endpoint),
                51821,
                List.of(block),
                List.of(1));
    }
}
