// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A container on any node, as `warren containers` shows it. One on several networks appears once
/// for each.
///
/// @param name empty if its node publishes none
/// @param network `warren`, a named network, or the subnet of another isolated network
/// @param address its IPv4 address
/// @param state `running`, `starting`, `unhealthy`, or `unknown` if its node is dead
/// @param readiness the state by which DNS ranks the container: `ready`, `starting`, `unhealthy`,
///     `paused`, `stopping`, or `unknown` if its node is dead
/// @param passesHealthCheck whether the container is ready and is known to have a health check
/// @param names the short names that lead to the container
/// @param withheld the names that do not lead to it, because it keeps data and does not hold them
/// @param hidden the names that count only on its own node, a worker whose limits lack them
/// @param kind null if the agent is of version 0.3.0
public record ClusterContainer(
        String name,
        String node,
        String nodeId,
        String network,
        String address,
        String state,
        String readiness,
        boolean passesHealthCheck,
        List<String> names,
        List<String> withheld,
        List<String> hidden,
        @Nullable Kind kind)
        implements Message {
    public enum Kind {
        CONTAINER,
        DEVICE,
        EXPOSED,
        UNKNOWN
    }

    /// The most specific word for the container's state.
    public String stateText() {
        if ((kind == Kind.DEVICE || kind == Kind.EXPOSED) && state.equals("running")) {
            return kind.name().toLowerCase(Locale.ROOT);
        }
        if (passesHealthCheck) {
            return "healthy";
        }
        return readiness.equals("ready") ? state : readiness;
    }
}
