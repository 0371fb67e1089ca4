// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.StateDirectory;
import warren.agent.naming.discovery.DescriptionMessage.Piece;
import warren.agent.naming.discovery.DescriptionMessage.Request;
import warren.cluster.node.NodeId;

class DescriptionFetcherTest {
    private static final long STEP_NANOS = 50_000_000;

    private record Sent(NodeId to, Request request) {}

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);
    private final List<Sent> network = new ArrayList<>();
    private final DescriptionFetcher fetcher =
            new DescriptionFetcher((to, request) -> network.add(new Sent(to, request)));
    private final OwnDescriptions owner = new OwnDescriptions();

    /// Nodes 0 to 2 answer, and twelve others are silent.
    @Test
    void everyDescriptionArrivesWholeDespiteFaults() {
        List<EncodedDescription> all =
                IntStream.range(0, 150)
                        .mapToObj(
                                i ->
                                        Descriptions.of(
                                                i,
                                                "app",
                                                Map.of("a", "x".repeat(random.nextInt(16_000)))))
                        .toList();
        owner.set(all);
        Map<ContainerKey, Integer> wanted = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            wanted.put(
                    new ContainerKey(new NodeId(0, i % 15), all.get(i).shortId()),
                    all.get(i).hash());
        }
        for (long now = 0; now < 6000 * STEP_NANOS && wanted.size() > 120; now += STEP_NANOS) {
            fetcher.want(wanted, now);
            fetcher.poll(now);
            for (Sent sent : deliveries()) {
                byte[] datagram =
                        owner.answer((Request) DescriptionMessage.parse(sent.request.encode()))
                                .encode();
                datagram[datagram.length - 1] ^= (byte) (random.nextInt(100) == 0 ? 1 : 0);
                EncodedDescription done =
                        fetcher.receive(sent.to, (Piece) DescriptionMessage.parse(datagram), now);
                if (done != null) {
                    assertArrayEquals(
                            owner.get(done.shortId()).toBytes(), done.toBytes(), "seed " + seed);
                    assertNotNull(
                            wanted.remove(new ContainerKey(sent.to, done.shortId())),
                            "seed " + seed);
                }
            }
        }
        assertEquals(120, wanted.size(), "seed " + seed);
    }

    /// Loses, reorders and repeats requests.
    private List<Sent> deliveries() {
        network.removeIf(it -> it.to.low() > 2 || random.nextInt(5) == 0);
        Collections.shuffle(network, random);
        List<Sent> delivered = List.copyOf(network);
        network.removeIf(_ -> random.nextInt(4) > 0);
        return delivered;
    }

    @Test
    void aSilentNodeGetsFewRequestsAndNoOtherNodeCanAnswerForIt() {
        EncodedDescription description = Descriptions.of(1, "app", Map.of());
        owner.set(List.of(description));
        fetcher.want(
                Map.of(
                        new ContainerKey(new NodeId(0, 1), description.shortId()),
                        description.hash()),
                0);
        for (int step = 0; step < 1200; step++) {
            fetcher.poll(step * STEP_NANOS);
        }
        assertEquals(40, (double) network.size(), 10, "requests in a minute");
        Piece piece = owner.answer(network.getFirst().request);
        assertNull(fetcher.receive(new NodeId(0, 2), piece, 0));
        assertNotNull(fetcher.receive(new NodeId(0, 1), piece, 0));
    }

    @Test
    void theStoreIsFullAtItsLimitUntilItIsPruned(@TempDir Path state) {
        DescriptionStore store = new DescriptionStore(StateDirectory.open(state));
        EncodedDescription large = Descriptions.of(1, "app", Map.of("a", "x".repeat(16_000)));
        for (int node = 0; node * large.length() < DescriptionStore.MAX_BYTES; node++) {
            assertFalse(store.isFull());
            store.put(new NodeId(0, node), large);
            store.put(new NodeId(0, node), large);
        }
        assertTrue(store.isFull());
        store.retain(Set.of());
        assertFalse(store.isFull());
    }
}
