// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren access set` and `warren access remove`.
///
/// @param name of the containers and devices that the rule protects, or `*`
/// @param allow the rule; null for a removal
/// @param network a named network; null for the default network
public record AccessRequest(String name, @Nullable String allow, @Nullable String network)
        implements Message {}
