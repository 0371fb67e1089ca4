// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// An entry of `warren invite list`. It contains nothing secret.
///
/// @param state `open`, `used`, `expired`, `revoked` or `cancelled`
/// @param expires in RFC 3339 format, UTC
/// @param uses how many nodes it admits in total
/// @param usedBy the IDs of the nodes that redeemed it
/// @param worker whether it admits workers instead of admins
public record InvitationStatus(
        String id, String state, String expires, int uses, List<String> usedBy, boolean worker)
        implements Message {
    public InvitationStatus {
        usedBy = List.copyOf(usedBy);
    }
}
