// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

final class TrackedFlowFuzzTest {
    private static final IpAddress ONE = IpAddress.parse("10.100.0.2");
    private static final IpAddress OTHER = IpAddress.parse("10.100.0.3");

    @Test
    void linesWithoutCountersOrPortsAreRead() {
        var ping = new Flow(1, ONE, 0, OTHER, 0);

        assertEquals(
                new TrackedFlow(ping, ping.reversed(), false, 0),
                TrackedFlow.parse(
                        "ipv4     2 icmp     1 29 src=10.100.0.2 dst=10.100.0.3 type=8 code=0 id=7 [UNREPLIED] src=10.100.0.3 dst=10.100.0.2 type=0 code=0 id=7 mark=0 secctx=system_u:object_r:unlabeled_t:s0 zone=0 use=2"));
        assertNull(TrackedFlow.parse("ipv4     2 tcp      6 29 src=10.100.0.2 dst=10.100.0.3"));
    }

    @FuzzTest
    void line(byte[] bytes) {
        TrackedFlow flow = TrackedFlow.parse(new String(bytes, StandardCharsets.ISO_8859_1));
        assertTrue(flow == null || flow.request().protocol() == flow.reply().protocol());
    }
}
