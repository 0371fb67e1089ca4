// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.secret.ClusterSecret;

/// Tells the holder of a [PresetSecret] the ID of the cluster, which the join exchange needs. It is
/// the handshake of a join with another prologue, and the reply carries the ID.
///
/// An instance is the initiator's side of one connection. Not thread-safe.
public final class ClusterLookup implements AutoCloseable {
    private static final byte[] PROLOGUE = "warren cluster lookup".getBytes(US_ASCII);
    private static final int REPLY_LENGTH = JoinLayout.HANDSHAKE_LENGTH + ClusterId.LENGTH;

    private final JoinHandshake handshake = new JoinHandshake(PROLOGUE);
    private final JoinChannel channel = new JoinChannel();
    private @Nullable ClusterId cluster;
    private boolean refused;

    public ClusterLookup() {}

    /// The bytes to send. Call it once.
    ///
    /// @param random a cryptographically strong generator
    public byte[] start(ClusterSecret secret, RandomGenerator random) {
        byte[] key = secret.toBytes();
        byte[] first = handshake.writeFirst(key, new byte[0], random);
        Arrays.fill(key, (byte) 0);
        return JoinChannel.handshakeFrame(JoinLayout.FRAME_LOOKUP, first);
    }

    /// Returns whether the exchange is over.
    public boolean onBytes(byte[] bytes) {
        channel.append(bytes);
        byte[] frame = channel.next();
        if (frame == null) {
            return channel.isBroken();
        }
        refused = JoinChannel.hasLayout(frame, JoinLayout.FRAME_REFUSED, JoinLayout.REFUSED_LENGTH);
        if (JoinChannel.hasLayout(frame, JoinLayout.FRAME_LOOKUP, REPLY_LENGTH)) {
            byte[] payload = handshake.readSecond(Arrays.copyOfRange(frame, 2, frame.length));
            cluster = payload == null ? null : ClusterId.of(payload);
        }
        close();
        return true;
    }

    /// Null until a member has sent an authenticated reply.
    public @Nullable ClusterId cluster() {
        return cluster;
    }

    /// Whether the peer is a node that lacks the secret, or that runs a release without lookups.
    public boolean isRefused() {
        return refused;
    }

    /// Wipes the keys. Idempotent.
    @Override
    public void close() {
        handshake.close();
        channel.close();
    }

    /// The responder's side.
    ///
    /// @param oldest the oldest secret that the responder holds
    /// @param gate asked before any curve operation, and only if the request proves the secret
    static List<JoinAction> reply(
            byte[] frame,
            ClusterId cluster,
            ClusterSecret oldest,
            JoinResponder.Gate gate,
            RandomGenerator random) {
        byte[] key = oldest.toBytes();
        try (JoinHandshake handshake = new JoinHandshake(PROLOGUE)) {
            byte[] theirs = new byte[32];
            boolean proved =
                    JoinChannel.hasLayout(
                                    frame, JoinLayout.FRAME_LOOKUP, JoinLayout.HANDSHAKE_LENGTH)
                            && handshake.readFirst(
                                            key, Arrays.copyOfRange(frame, 2, frame.length), theirs)
                                    != null;
            if (!proved || !PresetSecret.hasCreated(oldest, cluster)) {
                return refusal();
            }
            if (!gate.admits(false)) {
                return List.of(
                        new JoinAction.Failed(
                                JoinFailure.CLOSED, "too many lookups from this address", 0));
            }
            byte[] second = handshake.writeSecond(theirs, cluster.toBytes(), random);
            return second == null
                    ? refusal()
                    : List.of(
                            new JoinAction.Send(
                                    JoinChannel.handshakeFrame(JoinLayout.FRAME_LOOKUP, second)),
                            new JoinAction.Done());
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    private static List<JoinAction> refusal() {
        return JoinChannel.refusal(
                JoinFailure.WRONG_SECRET,
                "a join with a wrong or outdated secret file was refused");
    }
}
