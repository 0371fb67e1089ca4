// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.util.List;
import warren.agent.base.store.SavedNode;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.join.PresetSecret;
import warren.cluster.secret.ClusterSecret;

/// Notices that a rebuilt first host has run `init --secret-file` again, while its old cluster
/// lives on. The old members then ask for their peer at this address. Anyone can imitate that, so
/// the report ends when the new cluster is clearly wanted: it has other members, and someone has
/// rotated its secret on purpose.
///
/// @param expires whether the first rotation happens automatically, and so confirms nothing
record SecondCluster(SavedNode node, GossipLoop gossip, boolean expires) {
    boolean isSuspected() {
        return gossip.peerEpochs().isSoughtByUnknownNode() && hasRunInit() && isUnconfirmed();
    }

    /// A cluster is named after its first node. A later node of that name has the address at which
    /// it joined as a seed.
    private boolean hasRunInit() {
        return node.cluster().name().equals(node.settings().name())
                && node.settings().seeds().isEmpty();
    }

    private boolean isUnconfirmed() {
        List<ClusterSecret> secrets = gossip.keyring().secrets();
        return (secrets.size() <= (expires ? 2 : 1) || gossip.view().listed().isEmpty())
                && secrets.stream()
                        .anyMatch(it -> PresetSecret.hasCreated(it, node.cluster().id()));
    }
}
