// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.List;
import warren.control.Message;
import warren.control.json.Inline;

/// What `warren evict --json` and `warren leave --json` print.
public record Removal(@Inline Message result, List<CancelledInvitation> cancelledInvitations)
        implements Message {
    public Removal {
        cancelledInvitations = List.copyOf(cancelledInvitations);
    }
}
