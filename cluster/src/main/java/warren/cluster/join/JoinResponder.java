// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinMessage.Denial;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.WorkerSecret;
import warren.net.IpAddress;

/// The member's side of the join exchange, `docs/internals/protocols.md`. One object per accepted
/// connection. Not thread-safe: only the stream's owner may call it. The owner closes connections
/// that take longer than [#TIMEOUT_SECONDS], and consults [JoinLimiter] after each stage of
/// authentication.
///
/// | state   | event                        | next    | steps                      |
/// |---------|------------------------------|---------|----------------------------|
/// | HELLO   | authenticated HELLO          | PRESENT | Send ANSWER                |
/// | HELLO   | anything else                | OVER    | Send REFUSED, Failed       |
/// | PRESENT | PRESENT, proven and wanted   | INSTALL | Install                    |
/// | PRESENT | PRESENT, not wanted          | OVER    | Send DENIED, Failed        |
/// | INSTALL | installed, still a member    | OVER    | Send WELCOME … END, Done   |
/// | INSTALL | installed, evicted meanwhile | OVER    | Send DENIED, Failed        |
/// | any     | anything else, the end       | OVER    | Failed                     |
///
/// Until a HELLO has proved the secret, this side computes only hashes and two tags per secret, and
/// sends only one fixed frame.
public final class JoinResponder implements AutoCloseable {
    public static final int TIMEOUT_SECONDS = 10;

    private static final byte[] EMPTY = {};

    private enum State {
        HELLO,
        PRESENT,
        INSTALL,
        OVER
    }

    /// What the responder must know of its cluster. Called once the joining node has proved the
    /// secret, on the thread that owns the stream.
    public interface Cluster {
        ClusterDescriptor descriptor();

        boolean isEvicted(NodeId id);

        /// The node that has signed a node's eviction; null if that is unknown.
        default @Nullable NodeId evictedBy(NodeId id) {
            return null;
        }

        /// Whether a node that proves only an older secret may get the newest.
        boolean isMember(NodeRecord record);

        /// The limits of the worker invitation that a node has redeemed here; null if there is
        /// none.
        default @Nullable WorkerLimits invitedAs(NodeId id) {
            return null;
        }

        /// The secrets held, newest first, with their signed rotations.
        List<Epoch> epochs();

        List<Eviction> evictions();

        /// All nodes known, with our own record.
        List<KnownNode> known();

        /// A member holds this record, which our identity has signed. If our own record does not
        /// replace it, publish one that does before the next call of [#known].
        default void supersede(NodeRecord earlier) {}

        /// Whether this secret, which is the newest, admits nodes that are not members yet.
        default boolean admitsNewNodes(ClusterSecret newest) {
            return true;
        }

        /// Null unless the newest secret is that of a secret file, and its lifetime is known.
        default @Nullable SecretLifetime secretLifetime() {
            return null;
        }
    }

    private final ClusterId cluster;
    private final List<ClusterSecret> secrets;
    private final Identity identity;
    private final Cluster membership;
    private final RandomGenerator random;
    private final JoinChannel channel = new JoinChannel();
    private State state = State.HELLO;
    private byte[] handshakeHash = {};
    private @Nullable NodeId source;
    private boolean hasSkippedPreface;
    private Gate gate = _ -> true;
    private @Nullable InvitationIssuer issuer;
    private EpochExchange.@Nullable Peers peers;

    /// Handles the frames instead of this class if the first one was REDEEM.
    private @Nullable RedemptionResponder redemption;

    /// The secret that the joining node proved; null before an authenticated HELLO.
    private @Nullable EpochSecret proved;

    /// The joining node that the owner is installing.
    private @Nullable NodeRecord joiner;

    /// @param secrets the secrets that a joining node may prove, newest first; at most four are
    ///     tried. Not destroyed here
    /// @param random a cryptographically strong generator
    public JoinResponder(
            ClusterId cluster,
            List<ClusterSecret> secrets,
            Identity identity,
            Cluster membership,
            RandomGenerator random) {
        this.cluster = cluster;
        this.secrets =
                List.copyOf(secrets.subList(0, Math.min(JoinLayout.MAX_SECRETS, secrets.size())));
        this.identity = identity;
        this.membership = membership;
        this.random = random;
    }

    /// Decides on each authenticated HELLO before it is answered, since answering is most of the
    /// work.
    public interface Gate {
        /// @param newest whether the HELLO proves the newest secret rather than an older one
        boolean admits(boolean newest);
    }

    /// Limits how many exchanges continue. Call it before the first bytes.
    public void limit(Gate by) {
        gate = by;
    }

    /// Tells the joining node which worker has forwarded the exchange, if the connection has come
    /// through the tunnel from another node. Call it before the first bytes.
    public void connectedFrom(IpAddress address) {
        source = NodeAddress.nodes(cluster).contains(address) ? NodeId.of(address) : null;
    }

    /// Whether a worker has forwarded the exchange.
    public boolean isForwarded() {
        return hasSkippedPreface && source != null;
    }

    /// Also accepts invitations. Call it before the first bytes.
    public void redeemWith(InvitationIssuer invitations) {
        issuer = invitations;
    }

    /// Also answers an [EpochExchange]. Call it before the first bytes.
    public void exchangeEpochsWith(EpochExchange.Peers members) {
        peers = members;
    }

    /// @param bytes the next bytes of the stream, in pieces of any size; not kept
    public List<JoinAction> onBytes(byte[] bytes) {
        List<JoinAction> steps = new ArrayList<>();
        // The joining node sends nothing after PRESENT, so later bytes are ignored.
        if (state == State.HELLO || state == State.PRESENT) {
            channel.append(bytes);
        }
        while (state == State.HELLO || state == State.PRESENT) {
            byte[] frame = channel.next();
            if (frame != null) {
                onFrame(frame, steps);
            } else if (channel.isBroken()) {
                onBroken(steps);
            } else {
                break;
            }
        }
        return steps;
    }

    /// Answers the joining node, which the owner has installed. Creates the steps lazily. Denies
    /// the joining node if it was evicted meanwhile. Call it once, after [JoinAction.Install].
    public Iterator<JoinAction> installed() {
        if (state == State.OVER) { // the stream ended meanwhile
            return Collections.emptyIterator();
        }
        if (state != State.INSTALL) {
            throw new IllegalStateException("no Install step is pending");
        }
        state = State.OVER;
        // Read the epochs before checking access. If they include a secret that was generated to
        // evict the joining node, the check is then certain to see that eviction.
        List<Epoch> epochs = membership.epochs();
        Denial denial = checkAccess(Objects.requireNonNull(joiner), false);
        if (denial != null) {
            List<JoinAction> steps = new ArrayList<>();
            denyAccess(denial, Objects.requireNonNull(joiner), steps);
            return steps.iterator();
        }
        List<KnownNode> known = membership.known();
        byte[] proof = identity.sign(JoinProof.message(JoinLayout.RESPONDER_PROOF, handshakeHash));
        // The proved secret decides, so no mistake about a record can give away a cluster secret.
        List<Epoch> given =
                proved instanceof ClusterSecret
                        ? epochs
                        : epochs.stream().map(Epoch::forWorkers).toList();
        byte[] welcome = JoinMessage.welcome(own(known), proof, membership.descriptor(), given);
        SecretLifetime lifetime = membership.secretLifetime();
        if (lifetime != null) {
            welcome =
                    JoinMessage.Fields.with(welcome, JoinLayout.FIELD_LIFETIME, lifetime.toBytes());
        }
        if (source != null && !source.equals(joiner.id())) {
            welcome =
                    JoinMessage.Fields.with(welcome, JoinLayout.FIELD_FORWARDER, source.toBytes());
        }
        return new JoinResponse(channel, welcome, membership.evictions(), known);
    }

    /// The holder of an invitation to which this exchange has given the secret; null if there is
    /// none.
    public @Nullable NodeId grantee() {
        return redemption == null ? null : redemption.grantee();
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
        channel.close();
    }

    private void onFrame(byte[] frame, List<JoinAction> steps) {
        if (redemption != null) {
            steps.addAll(redemption.onProof(frame));
            close();
            return;
        }
        if (state == State.HELLO && !hasSkippedPreface && ForwardedJoin.isPreface(frame)) {
            hasSkippedPreface = true;
            return;
        }
        if (state == State.HELLO && frame[0] == JoinLayout.FRAME_REDEEM && issuer != null) {
            state = State.PRESENT;
            redemption = new RedemptionResponder(channel, identity, issuer);
            steps.addAll(redemption.onRedeem(frame, membership.descriptor(), gate, random));
            if (steps.getLast() instanceof JoinAction.Failed) {
                close();
            }
            return;
        }
        if (state == State.HELLO && frame[0] == JoinLayout.FRAME_EPOCH && peers != null) {
            onEpoch(frame, peers, steps);
            return;
        }
        if (state == State.HELLO && frame[0] == JoinLayout.FRAME_GREETING) {
            close(); // an issuer has dialed a host that is a member already, which is no failure
            steps.add(new JoinAction.Done());
            return;
        }
        if (state == State.HELLO && frame[0] == JoinLayout.FRAME_LOOKUP) {
            ClusterSecret oldest =
                    Collections.min(secrets, Comparator.comparingInt(ClusterSecret::number));
            steps.addAll(ClusterLookup.reply(frame, cluster, oldest, gate, random));
            close();
            return;
        }
        if (state == State.HELLO) {
            onHello(frame, steps);
            return;
        }
        byte[] message = channel.open(frame);
        JoinMessage.Fields fields = message == null ? null : JoinMessage.Fields.ofPresent(message);
        if (fields != null && fields.present() instanceof JoinMessage.Present present) {
            onPresent(present, fields.newerRecord(), steps);
        } else {
            fail(JoinFailure.MALFORMED, steps);
        }
    }

    private void onEpoch(byte[] frame, EpochExchange.Peers members, List<JoinAction> steps) {
        int epoch = secrets.getFirst().number();
        byte[] reply = EpochExchange.reply(frame, cluster, identity, epoch, members, gate, random);
        if (reply == null) {
            refuse(JoinFailure.WRONG_SECRET, steps);
        } else {
            close();
            steps.add(new JoinAction.Send(reply));
            steps.add(new JoinAction.Done());
        }
    }

    private void onBroken(List<JoinAction> steps) {
        if (state == State.HELLO) {
            refuse(JoinFailure.MALFORMED, steps);
        } else {
            fail(JoinFailure.MALFORMED, steps);
        }
    }

    private void onHello(byte[] frame, List<JoinAction> steps) {
        if (frame.length < 2 || frame[0] != JoinLayout.FRAME_HELLO) {
            refuse(JoinFailure.MALFORMED, steps);
            return;
        }
        if (frame[1] != JoinLayout.VERSION) {
            refuse(JoinFailure.WRONG_VERSION, steps);
            return;
        }
        if (frame.length != JoinLayout.HANDSHAKE_LENGTH) {
            refuse(JoinFailure.MALFORMED, steps);
            return;
        }
        byte[] theirs = new byte[32];
        JoinHandshake handshake = match(Arrays.copyOfRange(frame, 2, frame.length), theirs);
        if (handshake == null) {
            refuse(JoinFailure.WRONG_SECRET, steps);
            return;
        }
        byte[] network = JoinMessage.network(membership.descriptor().network());
        if (!gate.admits(proved(secrets.getFirst()))) {
            handshake.close();
            fail(JoinFailure.CLOSED, steps);
            return;
        }
        byte[] second = handshake.writeSecond(theirs, network, random);
        if (second == null) {
            handshake.close();
            refuse(JoinFailure.MALFORMED, steps);
            return;
        }
        answer(handshake, second, steps);
    }

    private boolean proved(EpochSecret secret) {
        return proved != null && proved.equals(secret);
    }

    /// The handshake under the secret that matches; null if none does. Always tries all secrets.
    private @Nullable JoinHandshake match(byte[] message, byte[] theirs) {
        JoinHandshake matching = null;
        List<EpochSecret> candidates = new ArrayList<>(secrets);
        secrets.forEach(it -> candidates.add(it.forWorkers()));
        for (EpochSecret secret : candidates) {
            JoinHandshake attempt = new JoinHandshake(JoinChannel.prologue(cluster));
            byte[] presharedKey = secret.toBytes();
            boolean authenticated = attempt.readFirst(presharedKey, message, theirs) != null;
            Arrays.fill(presharedKey, (byte) 0);
            if (authenticated && matching == null) {
                matching = attempt;
                proved = secret;
            } else {
                attempt.close();
            }
        }
        return matching;
    }

    private void answer(JoinHandshake handshake, byte[] second, List<JoinAction> steps) {
        steps.add(new JoinAction.Send(JoinChannel.handshakeFrame(JoinLayout.FRAME_ANSWER, second)));
        handshakeHash = handshake.hash();
        byte[] receive = new byte[32];
        byte[] send = new byte[32];
        handshake.split(receive, send);
        channel.secure(send, receive);
        state = State.PRESENT;
    }

    private void onPresent(
            JoinMessage.Present present, @Nullable NodeRecord newer, List<JoinAction> steps) {
        NodeRecord record = present.record();
        byte[] signed = JoinProof.message(JoinLayout.INITIATOR_PROOF, handshakeHash);
        if (!record.isSignedFor(cluster)
                || !record.identity().verify(signed, present.proof())
                || !WorkerPolicy.mayHold(record, Objects.requireNonNull(proved))) {
            deny(Denial.BAD_PROOF, 0, steps);
            return;
        }
        if (record.identity().equals(identity.key())) {
            // This node connected to itself: a node at another site has the same private address.
            fail(JoinFailure.CLOSED, steps);
            return;
        }
        ClusterSecret newest = membership.epochs().getFirst().clusterSecret();
        Denial denial = checkAccess(record, mayBeNew(record, newest));
        if (denial != null) {
            denyAccess(denial, record, steps);
            return;
        }
        if (newer != null
                && newer.identity().equals(identity.key())
                && newer.isSignedFor(cluster)) {
            membership.supersede(newer);
        }
        admit(record, membership.known(), steps);
    }

    private boolean mayBeNew(NodeRecord record, ClusterSecret newest) {
        return (proved(newest) || proved(newest.forWorkers()))
                && membership.admitsNewNodes(newest)
                && WorkerPolicy.admitsNewNode(record, membership.invitedAs(record.id()));
    }

    /// Why a node may not have the newest secret; null if it may.
    ///
    /// @param mayBeNew whether the node proved a secret that admits nodes which are not members yet
    private @Nullable Denial checkAccess(NodeRecord record, boolean mayBeNew) {
        if (membership.isEvicted(record.id())) {
            return Denial.EVICTED;
        }
        return mayBeNew || membership.isMember(record) ? null : Denial.OUTDATED;
    }

    private void admit(NodeRecord record, List<KnownNode> known, List<JoinAction> steps) {
        KnownNode held = null;
        for (KnownNode node : known) {
            if (node.record().id().equals(record.id())) {
                held = node;
            }
        }
        if (held == null && isFull(known)) {
            deny(Denial.FULL, 0, steps);
        } else if (held != null && !held.record().identity().equals(record.identity())) {
            deny(Denial.ADDRESS_TAKEN, 0, steps);
        } else if (!WorkerPolicy.acceptsRecord(record, held == null ? null : held.record())) {
            deny(Denial.BAD_PROOF, 0, steps);
        } else if (held != null && held.record().replaces(record)) {
            deny(Denial.SEQUENCE, held.record().sequence(), steps);
        } else {
            state = State.INSTALL;
            int incarnation = held == null ? 1 : Math.max(1, held.incarnation());
            joiner = record;
            steps.add(
                    new JoinAction.Install(
                            new KnownNode(record, MemberState.ALIVE, incarnation),
                            Objects.requireNonNull(proved).tag()));
        }
    }

    /// Only nodes that may be alive count: the member table drops any other to make room.
    private static boolean isFull(List<KnownNode> known) {
        return known.stream().filter(node -> node.state().isPresent()).count()
                > RecordJudge.MAX_RECORDS;
    }

    private NodeRecord own(List<KnownNode> known) {
        for (KnownNode node : known) {
            if (node.record().identity().equals(identity.key())) {
                return node.record();
            }
        }
        throw new IllegalStateException("this node is missing from the known nodes");
    }

    private void refuse(JoinFailure reason, List<JoinAction> steps) {
        steps.add(new JoinAction.Send(JoinChannel.handshakeFrame(JoinLayout.FRAME_REFUSED, EMPTY)));
        fail(reason, steps);
    }

    private void denyAccess(Denial denial, NodeRecord record, List<JoinAction> steps) {
        NodeId author = membership.evictedBy(record.id());
        deny(denial, author == null ? 0 : author.low(), steps);
    }

    private void deny(Denial denial, long argument, List<JoinAction> steps) {
        WireWriter message = new WireWriter().put(JoinMessage.denied(denial, argument));
        if (proved instanceof WorkerSecret) { // any worker could seal the denial
            message.put(RedemptionCodec.proof(JoinLayout.DENIAL_PROOF, identity, handshakeHash));
        }
        steps.add(new JoinAction.Send(channel.seal(message.toBytes())));
        fail(denial.failure(), steps);
    }

    private void fail(JoinFailure reason, List<JoinAction> steps) {
        close();
        steps.add(new JoinAction.Failed(reason, message(reason), 0));
    }

    private static String message(JoinFailure reason) {
        return switch (reason) {
            case WRONG_SECRET -> "a join without this cluster's secret was refused";
            case WRONG_VERSION -> "a join with another protocol version was refused";
            case MALFORMED -> "a malformed join request was refused";
            case CLOSED -> "a join ended before it was complete";
            case EVICTED -> "a join of an evicted node was refused";
            case BAD_PROOF -> "a join without proof of identity was refused";
            case OUTRUN -> "a join with an outdated record was refused";
            case UNWANTED -> "a join was cancelled by the joining node";
            case FULL -> "a join was refused because the cluster is full";
            case OUTDATED -> "a join with an outdated token was refused";
            case ADDRESS_TAKEN -> "a join was refused because its node address is taken";
        };
    }
}
