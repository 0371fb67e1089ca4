// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import warren.agent.diagnostics.PeerSummary;
import warren.agent.kernel.ByteCounts;

class PathTrafficTest {
    @Test
    void countsEachByteOnce() {
        PathTraffic traffic = new PathTraffic();
        traffic.update(peer("direct", 1000)); // baseline
        traffic.update(peer("direct", 1010));
        traffic.update(peer("none", 0)); // the tunnel does not answer
        traffic.update(peer("relayed by c", 1030));
        traffic.update(peer("direct", 5)); // the tunnel restarted
        assertEquals(
                Map.of("direct", new ByteCounts(15, 30), "relayed", new ByteCounts(20, 40)),
                traffic.update(List.of()));
    }

    private static List<PeerSummary> peer(String path, long bytes) {
        return List.of(
                new PeerSummary(
                        "b",
                        "1",
                        "alive",
                        path,
                        bytes == 0 ? null : new ByteCounts(bytes, 2 * bytes)));
    }
}
