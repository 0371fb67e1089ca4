// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
        var ping = new Flow(1, ONE, 7, OTHER, 0);

        assertEquals(
                new TrackedFlow(ping, new Flow(1, OTHER, 7, ONE, 0), false, 0),
                TrackedFlow.parse(
                        "ipv4     2 icmp     1 29 src=10.100.0.2 dst=10.100.0.3 type=8 code=0 id=7 [UNREPLIED] src=10.100.0.3 dst=10.100.0.2 type=0 code=0 id=7 mark=0 secctx=system_u:object_r:unlabeled_t:s0 zone=0 use=2"));
        assertNull(TrackedFlow.parse("ipv4     2 tcp      6 29 src=10.100.0.2 dst=10.100.0.3"));
    }

    @Test
    void anUnfinishedHandshakeCountsAsNoReply() {
        String line =
                "ipv4 2 tcp 6 59 %s src=10.100.0.2 dst=10.100.0.3 sport=1 dport=2 src=10.100.0.3 dst=10.100.0.2 sport=2 dport=1 mark=0";
        assertFalse(TrackedFlow.parse(line.formatted("SYN_RECV")).replied());
        assertTrue(TrackedFlow.parse(line.formatted("CLOSE")).replied());
    }

    @FuzzTest
    void line(byte[] bytes) {
        TrackedFlow flow = TrackedFlow.parse(new String(bytes, StandardCharsets.ISO_8859_1));
        assertTrue(flow == null || flow.request().protocol() == flow.reply().protocol());
    }
}
