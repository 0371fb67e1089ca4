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
        FastPathDifferentialTest.assertSameOutput(directory, 4000);
    }
}
