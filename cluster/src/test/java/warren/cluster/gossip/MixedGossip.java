// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.secret.ClusterSecret;

/// Creates the gossip cores of simulated nodes that share a cluster with real ones. Datagrams
/// between two simulated nodes end with zeros instead of a MAC.
///
/// @param verifier shared by the simulated nodes
public record MixedGossip(
        ClusterId cluster,
        ClusterSecret secret,
        RecordJudge verifier,
        Predicate<NodeId> isSimulated) {

    public Gossip create(
            Identity identity,
            NodeRecord own,
            Gossip.Outbox outbox,
            RandomGenerator random,
            long nowNanos) {
        List<ClusterSecret> secrets = List.of(secret);
        GossipSeal seal =
                new GossipSeal(identity, secrets) {
                    @Override
                    byte @Nullable [] mac(
                            MemberEntry peer, int tag, boolean outgoing, byte[] datagram) {
                        if (!isSimulated.test(peer.id)) {
                            return super.mac(peer, tag, outgoing, datagram);
                        }
                        return holds(tag) ? new byte[GossipLayout.MAC_LENGTH] : null;
                    }
                };
        return new Gossip(
                cluster, identity, own, secrets, outbox, random, nowNanos, verifier, seal);
    }
}
