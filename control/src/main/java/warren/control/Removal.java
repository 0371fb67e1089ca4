// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// What `warren evict --json` and `warren leave --json` print.
///
/// @param devices those whose gateway was the evicted node
public record Removal(
        @Inline Message result,
        @Inline CancellationReport cancellations,
        List<DeviceReport.Device> devices)
        implements Message {
    /// The response to `leave` if there was no node, or its state could not be read.
    public static final Membership NO_MEMBERSHIP = new Membership("", "", "", "", "");
}
