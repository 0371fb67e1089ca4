// SPDX-License-Identifier: Apache-2.0
package warren.linux.tc;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.linux.netlink.PayloadReader;

class TrafficControlFuzzTest {
    @FuzzTest
    void decodeNeverThrows(byte[] payload) {
        assertNotNull(TrafficControl.qdisc(PayloadReader.of(payload)).kind());
        TrafficControl.Filter filter = TrafficControl.filter(PayloadReader.of(payload));
        assertTrue(filter == null || filter.priority() >>> 16 == 0);
    }
}
