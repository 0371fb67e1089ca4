// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.WorkerSecret;

/// The sealed messages of a redemption. Readers ignore trailing bytes, which leaves room for
/// extensions.
final class RedemptionCodec {
    static final String ISSUER = "warren invitation proof of the issuer";
    static final String HOLDER = "warren invitation proof of the holder";

    private static final int GRANTED = 0;
    private static final int GRANTED_TO_WORKER = 254;

    private RedemptionCodec() {}

    static byte[] prologue(ClusterId cluster, InvitationId id) {
        return new WireWriter().put(JoinChannel.prologue(cluster)).put(id.toBytes()).toBytes();
    }

    static byte[] proof(String role, Identity identity, byte[] handshakeHash) {
        return new WireWriter()
                .put(identity.key().toBytes())
                .put(identity.sign(JoinProof.message(role, handshakeHash)))
                .toBytes();
    }

    /// The identity that signed this handshake in this role; null if the proof is invalid.
    static @Nullable IdentityKey verify(
            String role, byte @Nullable [] proof, byte[] handshakeHash) {
        if (proof == null || proof.length < IdentityKey.LENGTH) {
            return null;
        }
        WireReader in = new WireReader(proof);
        IdentityKey key = new IdentityKey(in.take(IdentityKey.LENGTH));
        byte[] signature = in.take(IdentityKey.SIGNATURE_LENGTH);
        return key.verify(JoinProof.message(role, handshakeHash), signature) ? key : null;
    }

    /// The caller wipes the message.
    static byte[] decision(Redemption decision) {
        WireWriter out = new WireWriter();
        switch (decision) {
            case Redemption.Denied denied -> out.u8(denied.code());
            case Redemption.GrantedToWorker(WorkerSecret secret, WorkerLimits limits) -> {
                new Epoch(secret, null).write(out.u8(GRANTED_TO_WORKER));
                byte[] encoded = limits.toBytes();
                out.u16(encoded.length).put(encoded);
            }
            case Redemption.Granted(ClusterSecret secret) -> {
                byte[] raw = secret.toBytes();
                out.u8(GRANTED).u32(secret.number()).put(raw);
                Arrays.fill(raw, (byte) 0);
            }
        }
        byte[] message = out.toBytes();
        out.wipe();
        return message;
    }

    /// Null if the message is malformed.
    static @Nullable Redemption parseDecision(byte[] message) {
        WireReader in = new WireReader(message);
        int code = in.u8();
        if (code == GRANTED_TO_WORKER) {
            Epoch epoch = Epoch.readForWorker(in);
            WorkerLimits limits = WorkerLimits.parse(in.take(in.u16()));
            return epoch != null && epoch.secret() instanceof WorkerSecret secret && limits != null
                    ? new Redemption.GrantedToWorker(secret, limits)
                    : null;
        }
        if (code != GRANTED) {
            return Redemption.Denied.of(code);
        }
        int epoch = in.u32();
        byte[] raw = in.take(ClusterSecret.LENGTH);
        try {
            return in.failed() || epoch < 1
                    ? null
                    : new Redemption.Granted(new ClusterSecret(epoch, raw));
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }
}
