// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.agent.membership.join.JoinAddress.Target;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinFailure;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.EpochSecret;
import warren.net.IpAddress;
import warren.net.limit.CounterCeiling;

/// The joining node's side of the join exchange. Immutable; blocks the calling thread.
///
/// @param objection consulted before a member admits this node; may refuse the overlay network
/// @param newerRecord see [JoinInitiator#showNewerRecord]
/// @param admins see [JoinInitiator#believe]
/// @param invitation the one that this node has just redeemed; null if there is none
public record JoinDialer(
        Host host,
        ClusterId cluster,
        EpochSecret secret,
        Identity identity,
        JoinInitiator.Objection objection,
        @Nullable NodeRecord newerRecord,
        Predicate<IdentityKey> admins,
        @Nullable Invitation invitation) {
    /// A member's answer, and where it was reached.
    ///
    /// @param responder see [JoinAddress.Target#address]
    /// @param lifetime see [JoinInitiator#secretLifetime]
    public record Welcome(
            JoinAction.Joined joined,
            JoinAddress at,
            @Nullable IpAddress responder,
            @Nullable SecretLifetime lifetime,
            @Nullable NodeId forwarder) {
        /// The node at the address that was dialed: the responder, or the worker that has forwarded
        /// the exchange.
        public NodeRecord dialed() {
            return joined.nodes().stream()
                    .map(KnownNode::record)
                    .filter(it -> it.id().equals(forwarder))
                    .findFirst()
                    .orElse(joined.responder());
        }
    }

    /// No member admitted this node. The message gives the reason of each seed.
    public static final class NotJoinedException extends IOException {
        private static final long serialVersionUID = 1;

        private final @Nullable JoinFailure reason;

        private final transient List<FailedDial> dials;

        /// See [JoinAction.Failed#argument].
        final long argument;

        /// A member has refused.
        NotJoinedException(String message, JoinFailure reason) {
            this(message, reason, 0);
        }

        private NotJoinedException(String message, JoinFailure reason, long argument) {
            super(message);
            this.argument = argument;
            this.reason = reason;
            this.dials = List.of();
        }

        /// Every address has failed.
        public NotJoinedException(List<FailedDial> dials) {
            super(dials.stream().map(FailedDial::line).collect(Collectors.joining(", ")));
            boolean rejected =
                    dials.stream().anyMatch(it -> it.cause() == FailedDial.Cause.WRONG_SECRET);
            this.reason = rejected ? JoinFailure.WRONG_SECRET : null;
            this.dials = List.copyOf(dials);
            this.argument = 0;
        }

        /// What happened at each address; empty if a member's refusal ended the join.
        public List<FailedDial> dials() {
            return dials;
        }

        /// Why a member refused; null if none answered.
        public @Nullable JoinFailure reason() {
            return reason;
        }
    }

    /// Signs this node's records.
    public interface Records {
        /// The newest record with a sequence number above `sequence`. Signs a new one if necessary.
        NodeRecord above(long sequence) throws IOException;
    }

    /// Tries the seeds in order, with every address that their names resolve to, until a member
    /// answers. Stops if a member refuses, since the others would refuse as well.
    public Welcome join(List<JoinAddress> seeds, Records records) throws IOException {
        return AddressSearch.once(seeds, (seed, target) -> dial(seed, target, records));
    }

    /// Like [#join], but waits for a member that is busy.
    public Welcome joinPatiently(List<JoinAddress> seeds, Records records) throws IOException {
        return AddressSearch.patiently(host, seeds, (seed, target) -> dial(seed, target, records));
    }

    /// The cluster holds a record of this node that is as new or newer, for example because this
    /// agent started from old state.
    private static final class StaleRecord extends IOException {
        private static final long serialVersionUID = 1;

        final long sequence;

        StaleRecord(long sequence) {
            super("the member holds this node's newer record #" + sequence);
            this.sequence = sequence;
        }
    }

    private Welcome dial(JoinAddress seed, Target target, Records records) throws IOException {
        try {
            return dial(seed, target, records, 0);
        } catch (StaleRecord stale) {
            // A member need not prove its claim, and could use up this node's sequence numbers.
            if (stale.sequence > CounterCeiling.ofEvents(host)) {
                throw FailedDial.Cause.INVALID_REPLY.error(String.valueOf(stale.getMessage()));
            }
            return dial(seed, target, records, stale.sequence);
        }
    }

    /// Reads the record after connecting, which can take seconds: the node may have left by then.
    private Welcome dial(JoinAddress seed, Target target, Records records, long above)
            throws IOException {
        try (JoinConnection connection = FailedDial.connect(target, host);
                JoinInitiator initiator =
                        new JoinInitiator(
                                seed.toString(),
                                cluster,
                                secret,
                                identity,
                                records.above(above),
                                host.random(),
                                objection)) {
            initiator.believe(admins);
            if (invitation != null) {
                connection.write(invitation.preface());
            }
            if (newerRecord != null) {
                initiator.showNewerRecord(newerRecord);
            }
            JoinAction.Joined joined = runExchange(connection, initiator);
            return new Welcome(
                    joined,
                    seed,
                    target.address(),
                    initiator.secretLifetime(),
                    initiator.forwarder());
        }
    }

    private static JoinAction.Joined runExchange(JoinConnection connection, JoinInitiator initiator)
            throws IOException {
        List<JoinAction> steps = initiator.start();
        while (true) {
            for (JoinAction step : steps) {
                switch (step) {
                    case JoinAction.Send(byte[] bytes) -> connection.write(bytes);
                    case JoinAction.Joined joined -> {
                        return joined;
                    }
                    case JoinAction.Failed(JoinFailure reason, String message, long argument) ->
                            throw failure(reason, message, argument);
                    case JoinAction.Install _, JoinAction.Done _ ->
                            throw new IllegalStateException("an initiator does not install peers");
                }
            }
            byte[] read = connection.read();
            steps = read == null ? initiator.onEnd() : initiator.onBytes(read);
            if (read == null && steps.isEmpty()) {
                throw new IOException("closed the connection");
            }
        }
    }

    /// A [NotJoinedException] means that trying other members is useless.
    private static IOException failure(JoinFailure reason, String message, long argument) {
        return switch (reason) {
            case CLOSED -> FailedDial.Cause.CLOSED.error("connection closed");
            case MALFORMED ->
                    FailedDial.Cause.INVALID_REPLY.error("not a Warren node, or an invalid reply");
            case OUTRUN -> new StaleRecord(argument);
            case WRONG_SECRET,
                    WRONG_VERSION,
                    EVICTED,
                    BAD_PROOF,
                    FULL,
                    UNWANTED,
                    ADDRESS_TAKEN,
                    OUTDATED ->
                    new NotJoinedException(message, reason, argument);
        };
    }
}
