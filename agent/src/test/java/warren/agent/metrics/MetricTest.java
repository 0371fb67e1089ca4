// SPDX-License-Identifier: Apache-2.0
package warren.agent.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricTest {
    @Test
    void theManualListsEveryMetric() throws IOException {
        assertEquals(
                Stream.of(Metric.values())
                        .map(
                                it ->
                                        "| `%s` | %s | %s |"
                                                .formatted(
                                                        it.exposedName(),
                                                        String.join(", ", it.labels),
                                                        it.help))
                        .toList(),
                Files.readAllLines(Path.of("../docs/monitoring.md")).stream()
                        .filter(line -> line.matches("[|] `(warren|wireguard)_.*"))
                        .toList());
    }
}
