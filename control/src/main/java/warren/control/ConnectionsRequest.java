// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// @param name lists only the traffic from and to the containers, devices and nodes with this name
///     or address; null for all traffic
public record ConnectionsRequest(@Nullable String name) implements Message {}
