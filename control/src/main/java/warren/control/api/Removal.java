// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import warren.control.Message;
import warren.control.json.Inline;

/// What `warren evict --json` and `warren leave --json` print.
public record Removal(@Inline Message result, @Inline CancellationReport cancellations)
        implements Message {}
