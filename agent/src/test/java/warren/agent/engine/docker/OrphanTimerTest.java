// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class OrphanTimerTest {
    @Test
    void unlistedKeysExpire() {
        OrphanTimer unlisted = new OrphanTimer(100);
        List<String> held = List.of("gone", "starting", "running");
        assertEquals(List.of(), unlisted.due(held, List.of("running"), 5));
        assertEquals(List.of("gone"), unlisted.due(held, List.of("running", "starting"), 105));
        assertEquals(List.of(), unlisted.due(held, held, 106));
        assertEquals(List.of(), unlisted.due(held, List.of(), 107));
    }
}
