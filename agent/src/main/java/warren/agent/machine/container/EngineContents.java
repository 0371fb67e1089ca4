// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Set;

/// What exists in Docker, whether it runs or not. Immutable.
///
/// @param isComplete false while a container may be missing, because it has not been inspected yet
/// @param services the Compose services that have a replica, as [ServiceId#hashed] returns them
public record EngineContents(boolean isComplete, Set<ServiceId> services) {
    public static final EngineContents EMPTY = new EngineContents(true, Set.of());
}
