// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.List;
import java.util.Set;
import warren.net.IpAddress;

/// Finds the replicas behind a name. Thread-safe.
public interface Services {
    /// @param selected those that get new connections, sorted. All are on one network
    /// @param serving those that keep their flows, which includes the selected ones
    record Replicas(List<IpAddress> selected, Set<IpAddress> serving) {}

    /// @param client the addresses of a container on this node
    Replicas find(List<IpAddress> client, String name);

    /// Whether Docker has yet to report the client's names, which decide what the client can see.
    boolean isStarting(List<IpAddress> client);

    /// False after a start, until the names of other nodes are up to date.
    boolean isCurrent();
}
