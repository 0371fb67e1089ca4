// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An ephemeral node's timeout in its record.
final class EphemeralFormatTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /// Tag 27, four bytes, 600 seconds.
    private static final String FIELD = "1b000400000258";

    private static final int SIGNATURE_DIGITS = 128;

    private static NodeRecord sign(NodeContent content) {
        return NodeRecord.signWithOptionalFields(
                content, content.wireguardKey(), null, TIMEOUT, Nodes.identity(1), Nodes.CLUSTER);
    }

    private static String hex() {
        return HexFormat.of().formatHex(sign(Nodes.content("a", 1)).toBytes());
    }

    private static NodeRecord parse(String hex) {
        return (NodeRecord) NodeRecord.parse(HexFormat.of().parseHex(hex));
    }

    @Test
    void theTimeoutIsTheLastField() {
        String hex = hex();

        assertEquals(hex.length() - SIGNATURE_DIGITS - FIELD.length(), hex.indexOf(FIELD));
        assertEquals(TIMEOUT, parse(hex).forgetAfter());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1b0000", "1b000400000000", "1b0004ffffffff", "1b00050000025800"})
    void anInvalidTimeoutLeavesAValidRecordOfAPermanentNode(String field) {
        assertFalse(parse(hex().replace(FIELD, field)).isEphemeral());
    }

    @Test
    void aRecordThatHasRoomForTheNextKeyKeepsBothFields() {
        HostPort name = new HostPort("n".repeat(240), 1);
        int checked = 0;
        for (int length = 1; length < 250; length++) {
            NodeContent content =
                    Nodes.content("a", 1)
                            .withEndpoints(
                                    List.of(name, name, name, new HostPort("n".repeat(length), 1)));
            if (RecordBudget.fitsNextKey(content)) {
                NodeRecord record = sign(content);
                assertNotNull(record.wireguardKeys().next(), "length " + length);
                assertEquals(TIMEOUT, record.forgetAfter());
                checked++;
            }
        }
        assertTrue(checked > 0 && checked < 249, "the lengths must cross the limit: " + checked);
    }
}
