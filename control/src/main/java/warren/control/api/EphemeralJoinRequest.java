// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.time.Duration;
import warren.control.JoinRequest;
import warren.control.Message;
import warren.control.json.Inline;

/// `warren join --ephemeral`. It has its own route, because an older agent would ignore a new field
/// and join as a permanent node.
///
/// @param forgetAfterSeconds how long the node may be unreachable before the cluster forgets it
public record EphemeralJoinRequest(@Inline JoinRequest join, long forgetAfterSeconds)
        implements Message {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
    public static final Duration MAX_TIMEOUT = Duration.ofDays(365);
}
