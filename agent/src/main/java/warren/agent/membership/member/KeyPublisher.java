// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.util.List;
import warren.cluster.node.WireguardKeys;
import warren.cluster.store.PendingPeer;

/// What key rotation needs from gossip.
public interface KeyPublisher {
    MembersView view();

    List<PendingPeer> pendingPeers();

    /// Publishes this node's keys. The record is saved when this returns.
    void publishKeys(WireguardKeys keys) throws IOException;
}
