// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.List;
import warren.linux.ruleset.BaseChain;

final class LegacyTableFuzzTest {
    private static final List<BypassedTraffic> TRAFFIC =
            BypassedTraffic.all(Rulesets.FULL, List.of());

    @FuzzTest
    void listing(byte[] bytes) throws IOException {
        String listing = new String(bytes, UTF_8);
        LegacyTable table = new LegacyTable("ip", "raw", listing);
        for (BaseChain base : table.baseChains()) {
            String chain = ChainWalk.findObstacle(base, table, TRAFFIC);
            assertTrue(chain == null || listing.contains(chain), chain);
        }
    }
}
