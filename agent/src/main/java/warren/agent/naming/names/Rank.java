// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import warren.agent.machine.container.Readiness;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.NodeId;

/// How fit a replica is for new connections, best first.
public enum Rank {
    READY,
    /// Reachable, and ready when its node's agent last answered.
    UNMONITORED,
    /// Starting or unhealthy.
    UNREADY,
    /// Paused or stopping.
    LEAVING,
    /// A node that has the service's name, instead of a container.
    NODE,
    UNREACHABLE;

    /// The rank of a ready container on a node.
    public static Rank on(NetworkMap map, NodeId node) {
        if (!map.carriesTraffic(node)) {
            return UNREACHABLE;
        }
        return map.agentAnswers(node) ? READY : UNMONITORED;
    }

    /// The rank of a container in some state, on a node that has this rank.
    public Rank with(Readiness state) {
        if (state == Readiness.READY) {
            return this;
        }
        return atBest(state.isLeaving() ? LEAVING : UNREADY);
    }

    public Rank atBest(Rank limit) {
        return isWithin(limit) ? limit : this;
    }

    boolean isWithin(Rank worst) {
        return compareTo(worst) <= 0;
    }
}
