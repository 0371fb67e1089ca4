// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NamedAddress;

/// What gossip says about Compose services. Thread-safe.
public interface ServiceDirectory {
    /// Whether any node has a container of this service, even a stopped container.
    boolean hasService(String project, String service);

    /// The client's service, as [ServiceId#hashed] returns it; null unless gossip has this name at
    /// this address.
    @Nullable ServiceId serviceOf(NamedAddress client);

    /// Whether the client's node is another worker, which could name any project.
    default boolean isOnWorker(NamedAddress client) {
        return false;
    }
}
