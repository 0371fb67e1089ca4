// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.List;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NodeId;

/// What this node knows about the other nodes' claims.
public interface ClusterClaims {
    /// The claims of the other listed nodes, including dead nodes.
    List<Contest.Entry> of(String name, int network);

    /// The claims of forgotten nodes. They are void, but such a node may return.
    List<Contest.Entry> ofForgotten(String name, int network);

    /// The nodes on 0.3.0 that publish the name, other than for the same service of another
    /// project. These nodes make no claims, so any of their containers may keep data.
    List<NodeId> olderNodes(String name, int network, ServiceId scope);

    /// Whether a Compose project has a container of a service, on any node.
    boolean hasService(String project, String service);

    /// Whether any node has a container of a Compose project.
    boolean hasProject(String project);

    /// Whether more than half of the listed nodes are alive, including this node.
    boolean hasMajority();
}
