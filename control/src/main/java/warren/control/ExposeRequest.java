// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren expose add`.
///
/// @param target an IPv4 address that this node reaches, or `localhost`
/// @param ports such as `445, 8000-8010, 53/udp`
/// @param network a named network or an isolated subnet; null for the default network
/// @param allow the access rule; null for none
public record ExposeRequest(
        String name, String target, String ports, @Nullable String network, @Nullable String allow)
        implements Message {}
