// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.util.List;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.EpochSecret;
import warren.net.PrivateKey;

/// The saved state that makes a machine this node of this cluster. Immutable. The secrets stay in
/// memory as long as the agent runs.
///
/// @param secrets the epochs held, newest first
/// @param own the last published record of this node
/// @param others the last known records and states of the other nodes
public record SavedNode(
        Identity identity,
        PrivateKey tunnelKey,
        List<? extends EpochSecret> secrets,
        NodeSettings settings,
        ClusterDescriptor cluster,
        NodeRecord own,
        List<KnownNode> others) {
    public SavedNode {
        secrets = List.copyOf(secrets);
        others = List.copyOf(others);
    }

    public SavedNode withOwn(NodeRecord record) {
        return new SavedNode(identity, tunnelKey, secrets, settings, cluster, record, others);
    }
}
