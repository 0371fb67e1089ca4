// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The invitations that an eviction or a leave has cancelled.
///
/// @param issuersNotAsked the names of the members that did not answer. Their invitations are
///     cancelled too
public record CancellationReport(
        List<CancelledInvitation> cancelledInvitations, List<String> issuersNotAsked)
        implements Message {
    public CancellationReport {
        cancelledInvitations = List.copyOf(cancelledInvitations);
        issuersNotAsked = List.copyOf(issuersNotAsked);
    }
}
