// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.store.StateFiles;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;

/// Members that never respond, for the records file of a stopped agent. They are named `n0`, `n1`
/// and so on, and the same seed gives every agent the same members.
public final class AbsentMembers {
    private final int count;
    private final String firstSubnet;
    private final long seed;
    private final Map<ClusterId, List<NodeRecord>> signed = new HashMap<>();
    private IntPredicate isEntryPoint = _ -> false;
    private @Nullable List<NodeId> liveRelays;

    /// @param firstSubnet the first three bytes of the first 250 endpoints, such as `10.200.0`
    public AbsentMembers(int count, String firstSubnet, long seed) {
        this.count = count;
        this.firstSubnet = firstSubnet;
        this.seed = seed;
    }

    /// Makes the members with these numbers entry points; member 0 must be among them. Every third
    /// of the others has these live relays, and the previous absent member as a further relay.
    public AbsentMembers withIndirectPaths(IntPredicate isEntryPoint, NodeId... liveRelays) {
        this.isEntryPoint = isEntryPoint;
        this.liveRelays = List.of(liveRelays);
        signed.clear();
        return this;
    }

    public static boolean includes(NodeRecord member) {
        return member.name().matches("n\\d+");
    }

    /// Saves the members in this state, instead of any absent members that the file has.
    public void saveIn(Path file, MemberState state) throws IOException {
        StateFiles.Records saved = StateFiles.parseRecords(Files.readAllBytes(file));
        List<KnownNode> nodes = new ArrayList<>(saved.nodes());
        nodes.removeIf(node -> includes(node.record()));
        for (NodeRecord record : signed.computeIfAbsent(saved.cluster().id(), this::sign)) {
            nodes.add(new KnownNode(record, state, 1));
        }
        Files.write(file, StateFiles.records(saved.cluster(), nodes));
    }

    private List<NodeRecord> sign(ClusterId cluster) {
        List<NodeRecord> records = new ArrayList<>();
        Random random = new Random(seed);
        for (int i = 0; i < count; i++) {
            NodeContent content = content(firstSubnet, i, random);
            WebSocketUrl url = null;
            if (isEntryPoint.test(i)) {
                url = WebSocketUrl.parse("wss://" + content.endpoints().getFirst().host());
            } else if (liveRelays != null && i % 3 == 0) {
                List<NodeId> relays = new ArrayList<>(liveRelays);
                relays.add(records.getLast().id());
                content = content.withRelays(relays);
            }
            records.add(
                    NodeRecord.signWithOptionalFields(
                            content, null, url, null, Identity.generate(random), cluster));
        }
        return records;
    }

    /// The content of the record of member `i`.
    public static NodeContent content(String firstSubnet, int i, Random random) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        long subnet = IpAddress.parse(firstSubnet + ".0").low() + i / 250 * 256L;
        HostPort at = new HostPort(IpAddress.v4((int) subnet + 1 + i % 250).toString(), 51820);
        return new NodeContent(
                1, 1, "n" + i, new PublicKey(key), List.of(at), 51821, List.of(), List.of(1));
    }
}
