// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren network create` and `warren network remove`.
///
/// @param name the network's name in Docker
/// @param subnet an isolated subnet in CIDR notation; null to pick a free one
/// @param internal whether Docker gives the containers no external access
public record NetworkRequest(String name, @Nullable String subnet, boolean internal)
        implements Message {}
