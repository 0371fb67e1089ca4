// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// An invitation that could still have admitted nodes when an eviction or a leave ended it.
///
/// @param issuer the name of the node that created it
/// @param expires in RFC 3339 format, UTC
public record CancelledInvitation(String id, String issuer, String expires, int remainingUses)
        implements Message {}
