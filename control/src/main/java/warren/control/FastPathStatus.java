// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// Whether an eBPF program forwards this node's container traffic.
///
/// @param mode the setting `fast-path`: `auto`, `on` or `off`
/// @param containers how many of this node's containers use it
/// @param reasons why it is inactive, or which containers and peers do not use it
public record FastPathStatus(String mode, boolean active, int containers, List<String> reasons)
        implements Message {
    public FastPathStatus {
        reasons = List.copyOf(reasons);
    }

    /// One line for people.
    public String summary() {
        if (!active) {
            return "inactive: " + String.join("; ", reasons);
        }
        String count =
                "active for " + containers + (containers == 1 ? " container" : " containers");
        return reasons.isEmpty() ? count : count + "; " + String.join("; ", reasons);
    }
}
