// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Map;
import java.util.Set;

/// What exists in Docker, whether it runs or not. Immutable.
///
/// @param isComplete false while a container may be missing, because it has not been inspected yet
/// @param services the Compose services that have a replica, as [ServiceId#hashed] returns them
/// @param dataSets the names of the containers of each set of data, by [DataSet#id]. A Compose
/// service lists none, because Compose renames a container while it recreates the service
public record EngineContents(
        boolean isComplete, Set<ServiceId> services, Map<String, Set<String>> dataSets) {
    public static final EngineContents UNKNOWN = new EngineContents(false, Set.of(), Map.of());
}
