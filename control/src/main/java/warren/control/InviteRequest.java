// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// `warren invite`.
///
/// @param ttlSeconds how long the invitation is valid; null for an hour
/// @param uses how many nodes it admits; null for one
public record InviteRequest(@Nullable Long ttlSeconds, @Nullable Integer uses) implements Message {
    public static final Duration DEFAULT_TTL = Duration.ofHours(1);
    public static final Duration MAX_TTL = Duration.ofDays(365);
    public static final int MAX_USES = 1000;
}
