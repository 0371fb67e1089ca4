// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren invite --worker`. It has a route of its own, because version 0.3.0 would ignore the
/// rights and invite an admin.
///
/// @param rights without networks, the worker gets the default network
/// @param dial as in [DialRequest]; null if the new node connects
public record WorkerInviteRequest(
        WorkerRights rights,
        @Nullable Long ttlSeconds,
        @Nullable Integer uses,
        @Nullable String dial)
        implements Message {}
