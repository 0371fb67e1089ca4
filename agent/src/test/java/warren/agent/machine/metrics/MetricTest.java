// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MetricTest {
    @Test
    void theManualListsEveryMetric() throws Exception {
        assertEquals(
                DeclaredMetrics.all().stream()
                        .map(
                                it ->
                                        "| `%s` | %s | %s |"
                                                .formatted(
                                                        it.name(),
                                                        String.join(", ", it.labels()),
                                                        it.help()))
                        .sorted()
                        .toList(),
                Files.readAllLines(Path.of("../docs/reference/diagnostics.md")).stream()
                        .filter(line -> line.matches("[|] `(warren|wireguard)_.*"))
                        .sorted()
                        .toList());
    }
}
