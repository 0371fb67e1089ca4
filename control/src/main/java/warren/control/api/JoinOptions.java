// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.JoinRequest;
import warren.control.Message;
import warren.control.json.Inline;

/// A request to join as a permanent or an ephemeral node.
///
/// @param forgetAfterSeconds as in [EphemeralJoinRequest]; null for a permanent node
public record JoinOptions(@Inline JoinRequest join, @Nullable Long forgetAfterSeconds)
        implements Message {}
