// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.control.WorkerRights;

/// Describes the limits of workers for the control API. Pure.
public final class WorkerRoles {
    private WorkerRoles() {}

    /// Null for an admin.
    public static @Nullable WorkerRights rights(NodeRecord node, NetworkTable networks) {
        WorkerLimits limits = node.content().limits();
        return limits == null ? null : rights(limits, networks);
    }

    public static WorkerRights rights(WorkerLimits limits, NetworkTable networks) {
        return new WorkerRights(
                limits.networks().keySet().stream()
                        .sorted()
                        .map(it -> networks.title(new ContainerNetwork(limits.overlay(), it)))
                        .toList(),
                limits.names().stream().sorted().toList(),
                limits.shares(),
                limits.devices());
    }
}
