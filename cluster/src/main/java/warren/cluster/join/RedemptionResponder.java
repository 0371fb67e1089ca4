// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;

/// The issuer's side of a redemption, on the channel of a [JoinResponder]. Not thread-safe.
final class RedemptionResponder {
    private final JoinChannel channel;
    private final Identity identity;
    private final InvitationIssuer issuer;
    private InvitationId id = new InvitationId(0);
    private byte[] handshakeHash = {};
    private @Nullable NodeId grantee;

    RedemptionResponder(JoinChannel channel, Identity identity, InvitationIssuer issuer) {
        this.channel = channel;
        this.identity = identity;
        this.issuer = issuer;
    }

    /// Answers a REDEEM frame. The last step is [JoinAction.Failed] unless the exchange continues.
    List<JoinAction> onRedeem(
            byte[] frame,
            ClusterDescriptor cluster,
            JoinResponder.Gate gate,
            RandomGenerator random) {
        if (frame.length != JoinLayout.REDEEM_LENGTH || frame[1] != JoinLayout.VERSION) {
            return refuse();
        }
        WireReader in = new WireReader(frame, 2, frame.length);
        id = new InvitationId(in.u64());
        byte[] key = Invitation.deriveKey(identity, id);
        try (JoinHandshake handshake =
                new JoinHandshake(RedemptionCodec.prologue(cluster.id(), id))) {
            byte[] theirs = new byte[32];
            if (handshake.readFirst(key, in.take(in.remaining()), theirs) == null) {
                return refuse();
            }
            // A used-up invitation also passes the handshake, so all redemptions count against the
            // rate limit for outdated secrets.
            if (!gate.admits(false)) {
                return List.of(failed("too many redemptions from this address"));
            }
            byte[] second =
                    handshake.writeSecond(theirs, JoinMessage.network(cluster.network()), random);
            return second == null ? refuse() : answer(handshake, second);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    private List<JoinAction> answer(JoinHandshake handshake, byte[] second) {
        handshakeHash = handshake.hash();
        byte[] receive = new byte[32];
        byte[] send = new byte[32];
        handshake.split(receive, send);
        channel.secure(send, receive);
        byte[] proof = RedemptionCodec.proof(RedemptionCodec.ISSUER, identity, handshakeHash);
        return List.of(
                new JoinAction.Send(JoinChannel.handshakeFrame(JoinLayout.FRAME_ANSWER, second)),
                new JoinAction.Send(channel.seal(proof)));
    }

    /// Answers the holder's proof, which ends the exchange.
    List<JoinAction> onProof(byte[] frame) {
        IdentityKey holder =
                RedemptionCodec.verify(RedemptionCodec.HOLDER, channel.open(frame), handshakeHash);
        if (holder == null) {
            return List.of(failed("a redemption without proof of identity was refused"));
        }
        Redemption decision = issuer.redeem(id, holder.id());
        grantee = decision instanceof Redemption.Denied ? null : holder.id();
        byte[] message = RedemptionCodec.decision(decision);
        JoinAction reply = new JoinAction.Send(channel.seal(message));
        Arrays.fill(message, (byte) 0);
        return List.of(
                reply,
                decision instanceof Redemption.Denied denied
                        ? failed(denied.message() + " (ID " + id + ")")
                        : new JoinAction.Done());
    }

    @Nullable NodeId grantee() {
        return grantee;
    }

    private static List<JoinAction> refuse() {
        return JoinChannel.refusal(
                JoinFailure.BAD_PROOF, "an invitation that this node did not issue was refused");
    }

    private static JoinAction failed(String message) {
        return new JoinAction.Failed(JoinFailure.BAD_PROOF, message, 0);
    }
}
