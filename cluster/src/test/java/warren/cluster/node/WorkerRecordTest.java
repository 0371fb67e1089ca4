// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FastCurves.class)
final class WorkerRecordTest {
    private static final Identity IDENTITY = Nodes.identity(1);
    private static final WorkerLimits LARGEST =
            new WorkerLimits(
                    OverlayNetwork.DEFAULT,
                    IntStream.rangeClosed(49, 64)
                            .boxed()
                            .collect(
                                    Collectors.toMap(
                                            it -> it,
                                            it -> it == 64 ? WorkerLimits.hash("ci") : 0)),
                    Set.of("a".repeat(63), "b".repeat(62), "c"),
                    true,
                    "d".repeat(63));

    private static NodeRecord sign(NodeContent content) {
        return NodeRecord.signWithOptionalFields(
                content, null, null, Duration.ofMinutes(5), IDENTITY, Nodes.CLUSTER);
    }

    @Test
    void aReleaseWithoutWorkersRejectsTheSignature() {
        NodeRecord record = sign(Nodes.content("vps", 1).withLimits(LARGEST));
        byte[] bytes = record.toBytes();
        var parsed = assertInstanceOf(NodeRecord.class, NodeRecord.parse(bytes));
        assertEquals(LARGEST, parsed.content().limits());
        assertTrue(parsed.isSignedFor(Nodes.CLUSTER));

        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        byte[] asAdmin =
                new WireWriter()
                        .put("warren node record 1\0".getBytes(US_ASCII))
                        .put(Nodes.CLUSTER.toBytes())
                        .put(Arrays.copyOf(bytes, end))
                        .toBytes();
        assertFalse(IDENTITY.key().verify(asAdmin, Arrays.copyOfRange(bytes, end, bytes.length)));
    }

    @Test
    void damagedLimitsNeverMakeAnAdmin() {
        byte[] bytes = sign(Nodes.content("vps", 1).withLimits(Nodes.LIMITS)).toBytes();
        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        for (int at = end - Nodes.LIMITS.toBytes().length; at < end; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = bytes.clone();
                damaged[at] ^= (byte) (1 << bit);
                if (NodeRecord.parse(damaged) instanceof NodeRecord record) {
                    assertTrue(record.isWorker());
                    assertFalse(Nodes.LIMITS.equals(record.content().limits()), "byte " + at);
                }
            }
        }
    }

    @Test
    void neitherAFullRecordNorAFarewellChangesTheTerms() {
        List<Claim> claims =
                IntStream.range(0, NodeContent.MAX_CLAIMS)
                        .mapToObj(i -> Nodes.claim("10.100.1." + i + "/32", Claim.MAX_LAMPORT))
                        .toList();
        for (int length = 1; length <= 12; length++) { // a claim has twelve bytes
            NodeContent content = Nodes.content("n".repeat(length), 1).withLimits(LARGEST);
            String terms = sign(content).workerTerms();
            assertEquals(terms, sign(RecordBudget.trim(content.withClaims(claims))).workerTerms());
            assertEquals(terms, sign(content.farewell()).workerTerms());
        }
    }

    @Test
    void refusesLimitsThatARecordCannotHold() {
        for (Set<String> names :
                List.of(Set.of("*"), Set.of("a,b"), Set.of("a".repeat(63), "b".repeat(63), "c"))) {
            assertThrows(
                    IllegalArgumentException.class,
                    () ->
                            new WorkerLimits(
                                    OverlayNetwork.DEFAULT, Map.of(0, 0), names, false, null));
        }
        assertThrows(
                IllegalArgumentException.class,
                () ->
                        new WorkerLimits(
                                OverlayNetwork.DEFAULT, Map.of(65, 0), Set.of(), false, null));
    }
}
