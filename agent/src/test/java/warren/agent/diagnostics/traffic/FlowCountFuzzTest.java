// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.agent.machine.firewall.FlowGroup;
import warren.net.IpAddress;

final class FlowCountFuzzTest {
    private static final List<FlowCount> FLOWS =
            List.of(
                    new FlowCount(
                            FlowGroup.of(
                                    IpAddress.parse("10.100.0.2"),
                                    IpAddress.parse("10.100.0.3"),
                                    6,
                                    5432),
                            FlowCount.Source.SERVER,
                            3,
                            300),
                    FlowCount.refused(
                            FlowGroup.of(
                                    IpAddress.parse("10.100.0.2"),
                                    IpAddress.parse("fd00::1"),
                                    17,
                                    53)));

    /// Nodes of later releases must read this format.
    @Test
    void theFormatStays() {
        String hex =
                "00"
                        + "0a640002"
                        + "0a640003"
                        + "1538"
                        + "03"
                        + "ac02"
                        + "2d"
                        + "0a640002"
                        + "fd000000000000000000000000000001"
                        + "0035"
                        + "00"
                        + "00";
        String text = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));

        assertEquals(text, FlowCount.encode(FLOWS));
        assertEquals(FLOWS, FlowCount.decode(text));
        assertNull(FlowCount.decode(text.substring(0, text.length() - 4)));
        assertNull(FlowCount.decode("!"));
    }

    @Test
    void damagedListsAreReadOrRejected() {
        Random random = new Random(Long.getLong("warren.seed", 1));
        for (int round = 0; round < 5000; round++) {
            byte[] bytes = Base64.getDecoder().decode(FlowCount.encode(FLOWS));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            list(bytes);
        }
    }

    @FuzzTest
    void list(byte[] bytes) {
        List<FlowCount> flows = FlowCount.decode(Base64.getEncoder().encodeToString(bytes));
        if (flows != null) {
            assertEquals(flows, FlowCount.decode(FlowCount.encode(flows)));
        }
    }
}
