// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren promote`: give a container that keeps data all its names, whichever container holds
/// them.
///
/// @param name the container's name or one of its other names, on the node that gets the request
/// @param project the Compose project whose service the container replaces; needed only if several
/// projects have that service
/// @param allClients whether the clients outside those projects get this container too
public record PromoteRequest(String name, @Nullable String project, boolean allClients)
        implements Message {}
