// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.reconcile.FastPathDifferentialTest.Lan;

/// The verifier, the helper functions and conntrack differ between kernels.
@Tag("kernel")
@Tag("long")
class KernelFastPathTest {
    @TempDir Path directory;

    @Test
    void forwardsWhatTheRulesetForwards() throws IOException {
        FastPathDifferentialTest.assertSameOutput(directory, Lan.DIRECT, 4000);
    }

    @ParameterizedTest
    @EnumSource(names = "DIRECT", mode = EnumSource.Mode.EXCLUDE)
    void doesSoOnOtherNetworks(Lan lan) throws IOException {
        FastPathDifferentialTest.assertSameOutput(directory, lan, 4000);
    }

    @Test
    void clientsComeAndGo() throws IOException {
        AccessDifferentialTest.assertSameVerdicts(directory, 6);
    }
}
