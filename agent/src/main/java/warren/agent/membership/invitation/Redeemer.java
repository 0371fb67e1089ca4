// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.agent.membership.join.AddressSearch;
import warren.agent.membership.join.FailedDial;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.Redemption;
import warren.cluster.join.RedemptionInitiator;
import warren.cluster.node.Identity;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.WorkerSecret;
import warren.cluster.store.StateFiles;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Remedy;

/// Exchanges an invitation for a token at its issuer. Blocks the calling thread.
///
/// The issuer binds each use to an identity. That identity is saved before it is sent, so a node
/// that crashes or misses the reply can redeem the same use again.
public final class Redeemer {
    private static final Logger LOG = System.getLogger(Redeemer.class.getName());
    private static final int KIND = 'j';

    private final Host host;
    private final StateDirectory directory;
    private final Invitation invitation;
    private final Identity identity;

    public Redeemer(Host host, StateDirectory directory, Invitation invitation) throws IOException {
        this.host = host;
        this.directory = directory;
        this.invitation = invitation;
        Identity earlier = loadIdentity();
        this.identity = earlier != null ? earlier : Identity.generate(host.random());
    }

    public static Invitation parse(String text) throws RefusedException {
        try {
            return Invitation.parse(text);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), "copy the whole line again");
        }
    }

    /// False for text that is no valid invitation.
    public static boolean isDialed(String text) {
        return matches(text, Invitation::isDialed);
    }

    /// False for text that is no valid invitation.
    public static boolean isForWorker(String text) {
        return matches(text, Invitation::isForWorker);
    }

    public static String inviteCommand(boolean isForWorker) {
        return isForWorker ? "warren invite --worker" : "warren invite";
    }

    private static boolean matches(String text, Predicate<Invitation> test) {
        try {
            return test.test(Invitation.parse(text));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// The identity with which the node must join.
    public Identity identity() {
        return identity;
    }

    /// @param limits null for an admin
    /// @param at the address that answered
    public record Redeemed(EpochSecret secret, @Nullable WorkerLimits limits, JoinAddress at) {}

    /// Tries the issuer at each address.
    ///
    /// @param objection consulted before the invitation is used
    /// @throws JoinDialer.NotJoinedException if the issuer answers at none of them
    public Redeemed redeem(List<JoinAddress> addresses, JoinInitiator.Objection objection)
            throws IOException {
        return AddressSearch.patiently(
                host,
                addresses,
                (seed, target) -> {
                    try (JoinConnection connection = FailedDial.connect(target, host)) {
                        return redeemed(exchange(connection, objection), seed);
                    }
                });
    }

    private Redemption exchange(JoinConnection connection, JoinInitiator.Objection objection)
            throws IOException {
        try (RedemptionInitiator initiator = new RedemptionInitiator(invitation)) {
            connection.write(
                    new WireWriter()
                            .put(invitation.preface())
                            .put(initiator.start(host.random()))
                            .toBytes());
            for (byte[] bytes = connection.read(); bytes != null; bytes = connection.read()) {
                switch (initiator.onBytes(bytes)) {
                    case null -> {}
                    case RedemptionInitiator.Failed failed when failed.isFromAnotherNode() ->
                            throw FailedDial.Cause.OTHER_NODE.error(failed.message());
                    case RedemptionInitiator.Failed(String message) ->
                            throw FailedDial.Cause.INVALID_REPLY.error(message);
                    case RedemptionInitiator.Authenticated(OverlayNetwork network) -> {
                        String problem = objection.to(network);
                        if (problem != null) {
                            throw refused(problem, null, false);
                        }
                        saveIdentity();
                        connection.write(initiator.claim(identity));
                    }
                    case RedemptionInitiator.Decided(Redemption decision) -> {
                        return decision;
                    }
                }
            }
            throw new IOException("connection closed");
        }
    }

    private Redeemed redeemed(Redemption decision, JoinAddress at) throws IOException {
        return switch (decision) {
            case Redemption.Granted(ClusterSecret secret) -> new Redeemed(secret, null, at);
            case Redemption.GrantedToWorker(WorkerSecret secret, WorkerLimits limits) ->
                    new Redeemed(secret, limits, at);
            case Redemption.Denied denied when denied.isTemporary() ->
                    throw refused(denied.message(), "fix that, then try again", true);
            case Redemption.Denied denied -> {
                directory.delete(NodeFiles.PENDING_JOIN);
                throw refused(
                        denied.message(),
                        "create another with `%s` on an admin"
                                .formatted(inviteCommand(invitation.isForWorker())),
                        false);
            }
        };
    }

    private void saveIdentity() throws RefusedException {
        byte[] seed = identity.seed();
        byte[] file =
                StateFiles.seal(KIND, new WireWriter().u64(invitation.id().value()).put(seed));
        try {
            directory.write(NodeFiles.PENDING_JOIN, file);
        } catch (IOException e) {
            throw refused(String.valueOf(e.getMessage()), null, false);
        } finally {
            Arrays.fill(seed, (byte) 0);
            Arrays.fill(file, (byte) 0);
        }
    }

    /// Null unless an earlier attempt used this invitation. A damaged file is overwritten by this
    /// attempt, which costs at most one more use.
    private @Nullable Identity loadIdentity() throws IOException {
        byte[] file = directory.read(NodeFiles.PENDING_JOIN);
        if (file == null) {
            return null;
        }
        byte[] seed = {};
        try {
            WireReader in = StateFiles.open(KIND, file, "pending join file");
            long id = in.u64();
            seed = in.take(Identity.SEED_LENGTH);
            return id == invitation.id().value() ? Identity.ofSeed(seed) : null;
        } catch (IllegalArgumentException e) {
            LOG.log(
                    Level.WARNING,
                    "ignoring {0} reason={1}",
                    directory.path(NodeFiles.PENDING_JOIN),
                    e.getMessage());
            return null;
        } finally {
            Arrays.fill(seed, (byte) 0);
            Arrays.fill(file, (byte) 0);
        }
    }

    private static RefusedException refused(
            String error, @Nullable String hint, boolean retryable) {
        List<Remedy> remedies = hint == null ? List.of() : List.of(Remedy.of(hint));
        return new RefusedException(Diagnosis.of(error).withRemedies(remedies), retryable)
                .withContext("cannot join: ");
    }
}
