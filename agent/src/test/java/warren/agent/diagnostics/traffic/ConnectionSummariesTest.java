// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.control.ConnectionSummary;

final class ConnectionSummariesTest {
    private static ConnectionSummary summary(int connections, long bytes) {
        var end =
                new ConnectionSummary.End(
                        "db", ConnectionSummary.Kind.CONTAINER, "10.100.0.2", List.of("a"));
        return new ConnectionSummary(end, end, "warren", "tcp", 80, false, connections, bytes);
    }

    @Test
    void sumsSaturate() {
        ConnectionSummary largest = summary(Integer.MAX_VALUE, Long.MAX_VALUE);

        assertEquals(summary(3, 30), ConnectionSummaries.sum(summary(1, 10), summary(2, 20)));
        assertEquals(largest, ConnectionSummaries.sum(largest, summary(1, 1)));
        assertEquals(largest, ConnectionSummaries.sum(largest, largest));
    }
}
