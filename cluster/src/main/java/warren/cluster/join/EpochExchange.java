// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;

/// Lets two members that share no secret tell each other the number of their newest secret. Their
/// identity keys authenticate the exchange, which grants no access. See
/// `docs/internals/protocols.md`.
///
/// An instance is the initiator's side of one connection. Not thread-safe.
public final class EpochExchange implements AutoCloseable {
    private static final int HINT_LENGTH = 4;
    private static final int REPLY_LENGTH = JoinLayout.HANDSHAKE_LENGTH + Integer.BYTES;
    private static final int REQUEST_LENGTH = REPLY_LENGTH + HINT_LENGTH;

    /// The most members tried as the sender of a request, which carries only the first bytes of the
    /// sender's ID (the hint). Bounds the key agreements per request if a member forged IDs with
    /// the same hint.
    private static final int MAX_CANDIDATES = 4;

    /// The responder's members. Called on the thread that owns the stream.
    public interface Peers {
        List<NodeRecord> members();

        /// Receives the epoch that a member stated in its request. The request may be a replay, so
        /// the member's epoch may be higher by now.
        void reported(NodeId member, int epoch);

        /// Notes a request that names no member. Its sender probably expects another node at this
        /// address, but anyone can send such a request.
        default void unknownSender() {}
    }

    private final Identity identity;
    private final NodeRecord peer;
    private final JoinHandshake handshake;
    private final JoinChannel channel = new JoinChannel();
    private OptionalInt peerEpoch = OptionalInt.empty();

    public EpochExchange(ClusterId cluster, Identity identity, NodeRecord peer) {
        this.identity = identity;
        this.peer = peer;
        this.handshake = new JoinHandshake(JoinChannel.prologue(cluster));
    }

    /// The bytes to send. Call it once.
    ///
    /// @param random a cryptographically strong generator
    public byte[] start(int epoch, RandomGenerator random) {
        byte[] key = key(identity, peer, true);
        byte[] first = handshake.writeFirst(key, encode(epoch), random);
        Arrays.fill(key, (byte) 0);
        return JoinChannel.handshakeFrame(
                JoinLayout.FRAME_EPOCH,
                new WireWriter().put(hint(identity.id())).put(first).toBytes());
    }

    /// Returns whether the exchange is over.
    public boolean onBytes(byte[] bytes) {
        channel.append(bytes);
        byte[] frame = channel.next();
        if (frame == null) {
            return channel.isBroken();
        }
        if (JoinChannel.hasLayout(frame, JoinLayout.FRAME_EPOCH, REPLY_LENGTH)) {
            byte[] payload = handshake.readSecond(Arrays.copyOfRange(frame, 2, frame.length));
            if (payload != null) {
                peerEpoch = OptionalInt.of(new WireReader(payload).u32());
            }
        }
        close();
        return true;
    }

    /// The number of the peer's newest secret; empty until the peer has sent an
    /// authenticated reply.
    public OptionalInt peerEpoch() {
        return peerEpoch;
    }

    /// Wipes the keys. Idempotent.
    @Override
    public void close() {
        handshake.close();
        channel.close();
    }

    /// The responder's side. Returns the bytes to send; null unless a member sent the request.
    ///
    /// @param gate asked before any curve operation, and only if the request names a member
    static byte @Nullable [] reply(
            byte[] frame,
            ClusterId cluster,
            Identity identity,
            int epoch,
            Peers peers,
            JoinResponder.Gate gate,
            RandomGenerator random) {
        if (!JoinChannel.hasLayout(frame, JoinLayout.FRAME_EPOCH, REQUEST_LENGTH)) {
            return null;
        }
        WireReader in = new WireReader(frame, 2, frame.length);
        byte[] hint = in.take(HINT_LENGTH);
        byte[] first = in.take(in.remaining());
        List<NodeRecord> candidates =
                peers.members().stream()
                        .filter(member -> Arrays.equals(hint(member.id()), hint))
                        .limit(MAX_CANDIDATES)
                        .toList();
        if (candidates.isEmpty()) {
            peers.unknownSender();
            return null;
        }
        if (!gate.admits(false)) {
            return null;
        }
        for (NodeRecord member : candidates) {
            byte[] key = key(identity, member, false);
            try (JoinHandshake handshake = new JoinHandshake(JoinChannel.prologue(cluster))) {
                byte[] ephemeral = new byte[32];
                byte[] payload = handshake.readFirst(key, first, ephemeral);
                if (payload != null) {
                    if (WorkerPolicy.speaksForSecrets(member)) {
                        peers.reported(member.id(), new WireReader(payload).u32());
                    }
                    byte[] second = handshake.writeSecond(ephemeral, encode(epoch), random);
                    return second == null
                            ? null
                            : JoinChannel.handshakeFrame(JoinLayout.FRAME_EPOCH, second);
                }
            } finally {
                Arrays.fill(key, (byte) 0);
            }
        }
        return null;
    }

    /// The key depends on the direction, so a request cannot be reflected to its sender.
    private static byte[] key(Identity self, NodeRecord other, boolean initiating) {
        byte[] ours = self.key().toBytes();
        byte[] theirs = other.identity().toBytes();
        byte[] shared = self.agree(other.agreementKey());
        try {
            return LabelledHash.of(
                    32,
                    "warren epoch exchange",
                    shared,
                    initiating ? ours : theirs,
                    initiating ? theirs : ours);
        } finally {
            Arrays.fill(shared, (byte) 0);
        }
    }

    private static byte[] hint(NodeId id) {
        return Arrays.copyOf(id.toBytes(), HINT_LENGTH);
    }

    private static byte[] encode(int epoch) {
        return new WireWriter().u32(epoch).toBytes();
    }
}
