// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RecordBudgetTest {
    private final Identity identity = Nodes.identity(1);

    @Test
    void fullRecordOmitsVersionThenCapabilities() {
        assertEquals(List.of(), omissions(withRoom(40)));
        assertEquals(List.of("version"), omissions(withRoom(5)));
        assertEquals(List.of("capabilities", "version"), omissions(withRoom(0)));
    }

    @Test
    void aRecordWithoutRoomForCapabilitiesIsNotTooOld() {
        for (int room = 0; room < 40; room++) {
            assertFalse(
                    NodeRecord.sign(withRoom(room), identity, Nodes.CLUSTER).isTooOld(),
                    "room " + room);
        }
        assertTrue(NodeRecord.sign(withRoom(40), Set.of(), identity, Nodes.CLUSTER).isTooOld());
    }

    @Test
    void relaysAreTrimmedBeforeEndpoints() {
        NodeContent full = withRoom(0);
        assertEquals(full, RecordBudget.trim(full.withRelays(List.of(identity.id()))));
        assertEquals(
                List.of("endpoint " + full.endpoints().getLast()),
                omissions(full.withEpochs(List.of(1, 2))));
    }

    @Test
    void theLargestContentKeepsItsSecretsOneEndpointAndTheOldestClaims() {
        List<Claim> claims =
                IntStream.range(0, NodeContent.MAX_CLAIMS)
                        .mapToObj(i -> Nodes.claim("10.100." + i + ".0/26", Claim.MAX_LAMPORT - i))
                        .toList();
        NodeContent wanted = withRoom(0).withClaims(claims).withEpochs(List.of(1, 2, 3, 4));
        NodeContent kept = RecordBudget.trim(wanted);
        assertEquals(wanted.epochs(), kept.epochs());
        assertEquals(wanted.endpoints().subList(0, 1), kept.endpoints());
        assertTrue(kept.claims().contains(claims.getLast()));
        assertTrue(omissions(wanted).contains("addresses 10.100.0.0/26"));
    }

    @Test
    void anInvalidVersionIsIgnoredAndTheRecordKept() {
        assertEquals("1.2.3-rc1", parsedVersion("1.2.3-rc1"));
        for (String invalid : List.of("", "1\n2", "\033[2J", "1".repeat(33))) {
            assertNull(parsedVersion(invalid));
        }
    }

    private @Nullable String parsedVersion(String version) {
        byte[] bytes =
                new WireWriter()
                        .put(
                                NodeRecordCodec.encode(
                                        Nodes.content("a", 1),
                                        identity.key(),
                                        identity.agreementKey()))
                        .field(24, version.getBytes(US_ASCII))
                        .put(new byte[IdentityKey.SIGNATURE_LENGTH])
                        .toBytes();
        return assertInstanceOf(NodeRecord.class, NodeRecord.parse(bytes)).version();
    }

    private List<String> omissions(NodeContent wanted) {
        return RecordBudget.omissions(
                wanted, NodeRecord.sign(RecordBudget.trim(wanted), identity, Nodes.CLUSTER));
    }

    private static NodeContent withRoom(int bytes) {
        List<HostPort> endpoints = new ArrayList<>();
        for (int port = 1; port <= 3; port++) {
            endpoints.add(new HostPort("x".repeat(230), port));
        }
        NodeContent content = Nodes.content("a", 1).withEndpoints(endpoints);
        int free = NodeRecord.MAX_LENGTH - NodeRecordCodec.length(content);
        endpoints.add(new HostPort("y".repeat(free - bytes - 4), 1));
        return content.withEndpoints(endpoints);
    }
}
