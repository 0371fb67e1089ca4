// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The verifier and the helper functions differ between kernels.
@Tag("kernel")
class KernelFastPathTest {
    @Test
    void forwardsWhatTheRulesetForwards(@TempDir Path directory) throws IOException {
        // Linux 5.10 has no fast path for VXLAN, so under 5% of the packets qualify there.
        FastPathDifferentialTest.assertSameOutput(directory, 4000, 100);
    }
}
