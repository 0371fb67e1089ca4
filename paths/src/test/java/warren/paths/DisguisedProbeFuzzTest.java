// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.cluster.probe.Probe;

final class DisguisedProbeFuzzTest {
    @FuzzTest
    void head(byte[] datagram) {
        byte[] head = DisguisedProbe.head(datagram);
        if (head != null) {
            assertEquals(Probe.LENGTH, head.length);
            assertNull(Probe.head(datagram), "it is also a plain probe");
        }
    }
}
