// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.systemtest.Dist;

/// Nothing else would notice a missing AOT cache: Warren runs without them, only slower.
class CachesTest {
    @Test
    void buildCreatesAllAotCaches() {
        Path dist = Path.of(Dist.launcher()).getParent().getParent();
        for (String cache : List.of("warren.aot", "agent.aot", "wireguard.aot")) {
            assertTrue(Files.exists(dist.resolve(cache)), "see " + dist.resolve(cache + ".log"));
        }
    }
}
