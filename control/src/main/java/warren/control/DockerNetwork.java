// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to `warren docker`.
///
/// @param name what Docker calls the overlay network
/// @param subnet the overlay network in CIDR notation
/// @param alternative a network to use instead on a worker that may not use this one; otherwise
///     null
/// @param problems about containers that could not be connected again
public record DockerNetwork(
        String name, String subnet, @Nullable String alternative, List<Diagnosis> problems)
        implements Message {
    public DockerNetwork {
        problems = List.copyOf(problems);
    }
}
