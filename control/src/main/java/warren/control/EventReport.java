// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's history.
///
/// @param since when the node began to record the changes on other nodes; null until it has caught
///     up with the cluster
/// @param dropped how many events were deleted to make room
/// @param events oldest first
public record EventReport(@Nullable String since, long dropped, List<Event> events)
        implements Message {}
