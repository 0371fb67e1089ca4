// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import warren.net.PrivateKey;

/// Arbitrary bytes never throw and are never accepted as a probe.
class ProbeFuzzTest {
    private static final ProbeKey KEY = ProbeTest.key(secret(1), secret(2));

    private static PrivateKey secret(int seed) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) seed);
        return new PrivateKey(bytes);
    }

    @FuzzTest
    void openTakesAnything(byte[] data) {
        long _ = Probe.tag(data);
        if (Probe.open(data, KEY) != null) {
            throw new AssertionError("an unauthenticated datagram was accepted");
        }
    }
}
