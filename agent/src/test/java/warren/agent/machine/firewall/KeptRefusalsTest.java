// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

final class KeptRefusalsTest {
    private static final List<FlowGroup> ONE =
            List.of(
                    FlowGroup.of(
                            IpAddress.parse("10.100.0.2"), IpAddress.parse("10.100.0.3"), 6, 80));

    @Test
    void aRefusalOutlastsAReloadButNotItsTwoMinutes() {
        var kept = new KeptRefusals();
        assertEquals(Map.of(ONE.getFirst(), 0L), kept.update(ONE, 0));
        assertEquals(
                Map.of(ONE.getFirst(), 0L), kept.update(List.of(), TimeUnit.SECONDS.toNanos(119)));
        assertEquals(Map.of(), kept.update(List.of(), TimeUnit.SECONDS.toNanos(121)));
    }
}
