// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.Secrets;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.WorkerSecret;

/// The joining node's side of the join exchange, `docs/internals/protocols.md`. A node that lost
/// its peers uses the same exchange to find them again. One object per attempt. Not thread-safe:
/// only the stream's owner may call it.
///
/// | state       | event                   | next     | steps                  |
/// |-------------|-------------------------|----------|------------------------|
/// | NEW         | start                   | HELLO    | Send HELLO             |
/// | HELLO       | valid ANSWER            | PRESENT  | Send PRESENT           |
/// | HELLO       | REFUSED, or invalid     | OVER     | Failed                 |
/// | HELLO       | ANSWER, unwanted        | OVER     | Failed                 |
/// | PRESENT     | valid WELCOME           | WELCOMED |                        |
/// | PRESENT     | DENIED                  | OVER     | Failed                 |
/// | WELCOMED    | EVICTIONS, NODES        | WELCOMED |                        |
/// | WELCOMED    | END                     | OVER     | Joined                 |
/// | any but OVER| anything else, the end  | OVER     | Failed                 |
public final class JoinInitiator implements AutoCloseable {
    /// Lets a joining node reject a cluster before the cluster has added it.
    public interface Objection {
        /// Why this node cannot use that overlay network, in one sentence; null if it can.
        @Nullable String to(OverlayNetwork network);
    }

    private enum State {
        NEW,
        HELLO,
        PRESENT,
        WELCOMED,
        OVER
    }

    private final String host;
    private final ClusterId cluster;
    private final EpochSecret secret;
    private final Identity identity;
    private final NodeRecord record;
    private final RandomGenerator random;
    private final Objection objection;
    private final JoinHandshake handshake;
    private final JoinChannel channel = new JoinChannel();
    private final List<KnownNode> nodes = new ArrayList<>();
    private final List<Eviction> evictions = new ArrayList<>();
    private State state = State.NEW;
    private Predicate<IdentityKey> admins = _ -> false;
    private JoinMessage.@Nullable Welcome welcome;
    private @Nullable NodeRecord newerRecord;
    private @Nullable SecretLifetime lifetime;
    private @Nullable NodeId forwarder;

    /// @param host the responder as the user named it, for messages
    /// @param secret not destroyed here
    /// @param record our record, signed for `cluster`
    /// @param random a cryptographically strong generator
    /// @param objection asked before this node reveals its identity
    public JoinInitiator(
            String host,
            ClusterId cluster,
            EpochSecret secret,
            Identity identity,
            NodeRecord record,
            RandomGenerator random,
            Objection objection) {
        this.host = host;
        this.cluster = cluster;
        this.secret = secret;
        this.identity = identity;
        this.record = record;
        this.random = random;
        this.objection = objection;
        this.handshake = new JoinHandshake(JoinChannel.prologue(cluster));
    }

    /// Shows a responder that has started from old state, such as a backup, a newer record that it
    /// once signed. Call it before [#start].
    public void showNewerRecord(NodeRecord ofResponder) {
        newerRecord = ofResponder;
    }

    /// Says whose answers a worker believes: any other worker could complete the handshake too. A
    /// new worker believes only the admin that invited it. Call it before [#start].
    public void believe(Predicate<IdentityKey> isAdmin) {
        admins = isAdmin;
    }

    /// After [JoinAction.Joined]: how long the cluster's secret file admits nodes. Null if the
    /// member did not say.
    public @Nullable SecretLifetime secretLifetime() {
        return lifetime;
    }

    /// After [JoinAction.Joined]: the worker that has forwarded the exchange; null if there is
    /// none.
    public @Nullable NodeId forwarder() {
        return forwarder;
    }

    /// The first bytes to write. Call it once.
    public List<JoinAction> start() {
        if (state != State.NEW) {
            throw new IllegalStateException("the join has already started");
        }
        state = State.HELLO;
        byte[] presharedKey = secret.toBytes();
        byte[] first = handshake.writeFirst(presharedKey, new byte[0], random);
        Arrays.fill(presharedKey, (byte) 0);
        return List.of(
                new JoinAction.Send(JoinChannel.handshakeFrame(JoinLayout.FRAME_HELLO, first)));
    }

    /// @param bytes the next bytes of the stream, in pieces of any size; not kept
    public List<JoinAction> onBytes(byte[] bytes) {
        List<JoinAction> steps = new ArrayList<>();
        if (state != State.OVER) {
            channel.append(bytes);
        }
        while (state != State.OVER) {
            byte[] frame = channel.next();
            if (frame == null) {
                if (channel.isBroken()) {
                    fail(JoinFailure.MALFORMED, steps);
                }
                break;
            }
            onFrame(frame, steps);
        }
        return steps;
    }

    /// Call it when the stream has ended.
    public List<JoinAction> onEnd() {
        List<JoinAction> steps = new ArrayList<>();
        if (state != State.OVER) {
            fail(JoinFailure.CLOSED, steps);
        }
        return steps;
    }

    /// Wipes the keys. Idempotent.
    @Override
    public void close() {
        state = State.OVER;
        handshake.close();
        channel.close();
    }

    private void onFrame(byte[] frame, List<JoinAction> steps) {
        switch (state) {
            case HELLO -> onAnswer(frame, steps);
            case PRESENT, WELCOMED -> {
                byte[] message = channel.open(frame);
                JoinMessage parsed = message == null ? new JoinMessage.Malformed() : parse(message);
                if (message == null || isBelieved(parsed, message)) {
                    onMessage(parsed, steps);
                } else {
                    fail(JoinFailure.BAD_PROOF, steps);
                }
            }
            case NEW, OVER -> throw new IllegalStateException("no frame is read when " + state);
        }
    }

    /// [#onWelcome] verifies the signature in a WELCOME, which covers the messages after it.
    private boolean isBelieved(JoinMessage message, byte[] bytes) {
        if (!(secret instanceof WorkerSecret)) {
            return true;
        }
        return switch (message) {
            case JoinMessage.Welcome it -> admins.test(it.record().identity());
            case JoinMessage.Denied _, JoinMessage.UnknownDenial _ -> {
                IdentityKey signer =
                        RedemptionCodec.verify(
                                JoinLayout.DENIAL_PROOF,
                                JoinMessage.denialProof(bytes),
                                handshake.hash());
                yield signer != null && admins.test(signer);
            }
            case JoinMessage.Nodes _,
                    JoinMessage.Evictions _,
                    JoinMessage.End _,
                    JoinMessage.Present _,
                    JoinMessage.Malformed _ ->
                    true;
        };
    }

    private JoinMessage parse(byte[] message) {
        JoinMessage.Fields fields = JoinMessage.Fields.ofWelcome(message);
        if (fields == null) {
            return JoinMessage.parse(message);
        }
        lifetime = fields.lifetime();
        forwarder = fields.forwarder();
        return fields.welcome();
    }

    private void onAnswer(byte[] frame, List<JoinAction> steps) {
        int type = frame[0];
        if (frame.length < JoinLayout.REFUSED_LENGTH) {
            fail(JoinFailure.MALFORMED, steps);
        } else if (frame[1] != JoinLayout.VERSION) {
            fail(JoinFailure.WRONG_VERSION, steps);
        } else if (type == JoinLayout.FRAME_REFUSED) {
            fail(JoinFailure.WRONG_SECRET, steps);
        } else if (type != JoinLayout.FRAME_ANSWER || frame.length != JoinLayout.ANSWER_LENGTH) {
            fail(JoinFailure.MALFORMED, steps);
        } else {
            byte[] payload = handshake.readSecond(Arrays.copyOfRange(frame, 2, frame.length));
            if (payload == null) {
                fail(JoinFailure.WRONG_SECRET, steps);
            } else {
                onNetwork(JoinMessage.parseNetwork(payload), steps);
            }
        }
    }

    /// Reveals this node's identity only if it accepts the network, because the responder adds this
    /// node permanently once it has the identity.
    private void onNetwork(@Nullable OverlayNetwork network, List<JoinAction> steps) {
        String problem = network == null ? null : objection.to(network);
        if (network == null) {
            fail(JoinFailure.MALFORMED, steps);
        } else if (problem != null) {
            close();
            steps.add(new JoinAction.Failed(JoinFailure.UNWANTED, problem, 0));
        } else {
            present(steps);
        }
    }

    private void present(List<JoinAction> steps) {
        state = State.PRESENT;
        byte[] send = new byte[32];
        byte[] receive = new byte[32];
        handshake.split(send, receive);
        channel.secure(send, receive);
        channel.expectWelcome();
        byte[] proof =
                identity.sign(JoinProof.message(JoinLayout.INITIATOR_PROOF, handshake.hash()));
        byte[] message = JoinMessage.present(record, proof);
        if (newerRecord != null) {
            message = JoinMessage.Fields.withNewerRecord(message, newerRecord);
        }
        steps.add(new JoinAction.Send(channel.seal(message)));
    }

    private void onMessage(JoinMessage message, List<JoinAction> steps) {
        switch (message) {
            case JoinMessage.Welcome it when state == State.PRESENT -> onWelcome(it, steps);
            case JoinMessage.Nodes(List<KnownNode> some) when state == State.WELCOMED -> {
                nodes.addAll(some);
                if (nodes.size() > RecordJudge.MAX_RECORDS + 1) {
                    fail(JoinFailure.MALFORMED, steps);
                }
            }
            case JoinMessage.Evictions(List<Eviction> some) when state == State.WELCOMED -> {
                evictions.addAll(some);
                if (evictions.size() > Secrets.MAX_EVICTIONS) {
                    fail(JoinFailure.MALFORMED, steps);
                }
            }
            case JoinMessage.End _ when welcome != null -> joined(welcome, steps);
            case JoinMessage.Denied(JoinMessage.Denial denial, long sequence)
                    when state == State.PRESENT ->
                    fail(denial.failure(), sequence, steps);
            case JoinMessage.UnknownDenial(int code) when state == State.PRESENT ->
                    onUnknownDenial(code, steps);
            case JoinMessage.Welcome _,
                    JoinMessage.UnknownDenial _,
                    JoinMessage.Nodes _,
                    JoinMessage.Evictions _,
                    JoinMessage.End _,
                    JoinMessage.Denied _,
                    JoinMessage.Present _,
                    JoinMessage.Malformed _ ->
                    fail(JoinFailure.MALFORMED, steps);
        }
    }

    private void onUnknownDenial(int code, List<JoinAction> steps) {
        close();
        String message =
                "the node at "
                        + host
                        + " refused this node for a reason unknown to this release (code "
                        + code
                        + "); see that node's log, or upgrade Warren here and try again";
        steps.add(new JoinAction.Failed(JoinFailure.WRONG_VERSION, message, 0));
    }

    private void joined(JoinMessage.Welcome it, List<JoinAction> steps) {
        close();
        steps.add(
                new JoinAction.Joined(
                        it.cluster(),
                        it.record(),
                        List.copyOf(nodes),
                        new JoinAction.News(it.epochs(), evictions)));
    }

    private void onWelcome(JoinMessage.Welcome it, List<JoinAction> steps) {
        byte[] signed = JoinProof.message(JoinLayout.RESPONDER_PROOF, handshake.hash());
        if (!it.cluster().id().equals(cluster)
                || !it.record().isSignedFor(cluster)
                || !it.record().identity().verify(signed, it.proof())
                || !it.epochs().stream()
                        .allMatch(epoch -> WorkerPolicy.mayHold(record, epoch.secret()))
                || !new Epochs(it.epochs()).isSound(cluster)) {
            fail(JoinFailure.BAD_PROOF, steps);
        } else {
            welcome = it;
            state = State.WELCOMED;
        }
    }

    private void fail(JoinFailure reason, List<JoinAction> steps) {
        fail(reason, 0, steps);
    }

    private void fail(JoinFailure reason, long sequence, List<JoinAction> steps) {
        close();
        steps.add(new JoinAction.Failed(reason, message(reason), sequence));
    }

    private String message(JoinFailure reason) {
        return switch (reason) {
            case WRONG_SECRET -> "the secret in this token does not match the cluster at " + host;
            case WRONG_VERSION ->
                    "the node at " + host + " uses another version of the join protocol";
            case MALFORMED ->
                    "the server at " + host + " is not a Warren node, or sent an invalid reply";
            case CLOSED -> "the node at " + host + " closed the connection before it answered";
            case EVICTED -> "this node was evicted from the cluster at " + host;
            case BAD_PROOF -> "mutual authentication with the node at " + host + " failed";
            case OUTRUN -> "the cluster at " + host + " holds a newer record of this node";
            case UNWANTED -> "this node cannot use the overlay network of the cluster at " + host;
            case FULL -> "the cluster at " + host + " has no room for another node";
            case OUTDATED ->
                    "the cluster at "
                            + host
                            + " has rotated its secret since this token was printed: print another"
                            + " with `warren token`, or use `warren invite`";
            case ADDRESS_TAKEN ->
                    "another node of the cluster at "
                            + host
                            + " has this node's address: this node needs a new identity";
        };
    }
}
