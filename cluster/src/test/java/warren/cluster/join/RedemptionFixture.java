// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;

/// An issuer and a holder with fixed keys.
final class RedemptionFixture implements JoinResponder.Cluster {
    static final ClusterId CLUSTER = ClusterId.of(new byte[] {1, 2, 3, 4, 5});
    static final Identity ISSUER = Identity.generate(new Random(1));
    static final Identity HOLDER = Identity.generate(new Random(2));
    static final ClusterSecret SECRET = ClusterSecret.random(new Random(3));
    static final Invitation INVITATION =
            Invitation.issue(
                    CLUSTER,
                    ISSUER,
                    new InvitationId(0xfedcba9876543210L),
                    List.of(new HostPort("192.0.2.1", 51821), new HostPort("a.example", 7)));

    final List<NodeId> redeemed = new ArrayList<>();
    final List<byte[]> transcript = new ArrayList<>();
    final JoinResponder responder =
            new JoinResponder(CLUSTER, List.of(SECRET), ISSUER, this, new Random(4));

    RedemptionFixture(Redemption decision) {
        responder.redeemWith(
                (_, node) -> {
                    redeemed.add(node);
                    return decision;
                });
    }

    /// Returns the holder's last event.
    RedemptionInitiator.@Nullable Event run(Invitation invitation, UnaryOperator<byte[]> network) {
        try (RedemptionInitiator holder = new RedemptionInitiator(invitation)) {
            var event = roundTrip(holder, holder.start(new Random(5)), network);
            return event instanceof RedemptionInitiator.Authenticated
                    ? roundTrip(holder, holder.claim(HOLDER), network)
                    : event;
        }
    }

    private RedemptionInitiator.@Nullable Event roundTrip(
            RedemptionInitiator holder, byte[] request, UnaryOperator<byte[]> network) {
        transcript.add(request);
        RedemptionInitiator.Event event = null;
        for (JoinAction step : responder.onBytes(network.apply(request))) {
            if (step instanceof JoinAction.Send(byte[] reply)) {
                transcript.add(reply);
                for (byte each : network.apply(reply)) {
                    event = holder.onBytes(new byte[] {each});
                }
            }
        }
        return event;
    }

    @Override
    public ClusterDescriptor descriptor() {
        return new ClusterDescriptor(CLUSTER, "test", OverlayNetwork.DEFAULT, 1);
    }

    @Override
    public boolean isEvicted(NodeId id) {
        return false;
    }

    @Override
    public boolean isMember(NodeRecord record) {
        return false;
    }

    @Override
    public List<Epoch> epochs() {
        return List.of(new Epoch(SECRET, null));
    }

    @Override
    public List<Eviction> evictions() {
        return List.of();
    }

    @Override
    public List<KnownNode> known() {
        return List.of();
    }
}
