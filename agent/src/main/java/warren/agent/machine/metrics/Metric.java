// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import java.util.List;

/// The declaration of a metric, which is a constant in the class that collects it. Names and
/// labels are part of the API, and `docs/reference/diagnostics.md` lists them.
///
/// @param name ends in `_total` for a counter and in `_info` for an info metric; all others are
///     gauges
public record Metric(String name, String help, List<String> labels) {
    public static Metric of(String name, String help, String... labels) {
        return new Metric(name, help, List.of(labels));
    }
}
