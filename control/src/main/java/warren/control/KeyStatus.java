// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// This node's WireGuard key.
///
/// @param publicKey in base64
/// @param dueInSeconds the time until the scheduled rotation; null if `key-rotation` is off
/// @param rotating whether a rotation is due or requested, and not complete
/// @param waiting why that rotation waits, and what to do; null if it does not
public record KeyStatus(
        String publicKey,
        long ageSeconds,
        @Nullable Long dueInSeconds,
        boolean rotating,
        @Nullable String waiting)
        implements Message {}
