// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.agent.naming.names.ShareMarker;

/// Nodes of different releases exchange these bytes, so they must never change.
class DiscoveryFormatsTest {
    private static final String DESCRIPTION =
            "ab".repeat(32)
                    + "01"
                    + "03776562"
                    + "0169"
                    + "0161"
                    + "01003501"
                    + "0101610162"
                    + "0103613d31";

    @Test
    void aDescriptionKeepsItsLayoutAndMayGrow() {
        var description =
                new Description(
                        "ab".repeat(32),
                        true,
                        "web",
                        "i",
                        new ShareLabel("a"),
                        List.of(new Description.Port(53, "udp")),
                        new TreeMap<>(Map.of("a", "b")),
                        List.of("a=1"),
                        0);
        assertEquals(DESCRIPTION, HexFormat.of().formatHex(description.encode()));
        assertEquals(0x37f3d131, EncodedDescription.of(description.encode()).hash());
        assertEquals(
                description,
                EncodedDescription.of(HexFormat.of().parseHex(DESCRIPTION + "ff")).decode());
    }

    @Test
    void messagesAndMarkersKeepTheirLayout() {
        var request = new DescriptionMessage.Request("0123456789ab", -2, 1024);
        assertEquals("100123456789abfffffffe0400", HexFormat.of().formatHex(request.encode()));
        assertEquals(
                "110123456789abfffffffe0400040107",
                HexFormat.of()
                        .formatHex(
                                new DescriptionMessage.Piece(request, 1025, new byte[] {7})
                                        .encode()));
        assertEquals(
                List.of("ready", "starting", "unhealthy", "paused", "stopping"),
                IntStream.range(0, 5)
                        .mapToObj(
                                i ->
                                        ShareMarker.parse(
                                                        "0123456789ab-fffffffe-"
                                                                + i
                                                                + ".s.w.invalid")
                                                .readiness()
                                                .label())
                        .toList());
    }

    @Test
    void theCreationTimeFollowsTheOlderFieldsIfItFits() {
        byte[] dated = HexFormat.of().parseHex(DESCRIPTION.replace("ab01", "ab03") + "07");
        assertEquals(
                HexFormat.of().formatHex(dated),
                HexFormat.of().formatHex(createdAtSeven("i").encode()));
        assertEquals(createdAtSeven("i"), EncodedDescription.of(dated).decode());
        byte[] largest =
                createdAtSeven("i".repeat(Description.MAX_BYTES - dated.length + 1)).encode();
        assertEquals(Description.MAX_BYTES, largest.length);
        assertEquals(0, EncodedDescription.of(largest).decode().created());
    }

    private static Description createdAtSeven(String image) {
        return new Description(
                "ab".repeat(32),
                true,
                "web",
                image,
                new ShareLabel("a"),
                List.of(new Description.Port(53, "udp")),
                new TreeMap<>(Map.of("a", "b")),
                List.of("a=1"),
                7);
    }
}
