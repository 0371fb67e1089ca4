// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren invite --dial`. The invitation admits one node.
///
/// @param dial `HOST[:PORT]` of the join port of the host that will join
/// @param ttlSeconds as in [InviteRequest]
public record DialRequest(String dial, @Nullable Long ttlSeconds) implements Message {}
