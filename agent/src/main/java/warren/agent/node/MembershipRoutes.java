// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.RouteTable;
import warren.agent.base.store.NodeSettings;
import warren.agent.membership.join.SecretFile;
import warren.agent.membership.join.SecretFileExpiry;
import warren.agent.node.setup.Credential;
import warren.agent.node.setup.RepeatedJoin;
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.NodeId;
import warren.cluster.secret.ClusterSecret;
import warren.control.Diagnosis;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.MalformedJsonException;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.SecretInitRequest;

/// The variants of `init`, `join` and `leave`. Decides whether a request repeats an earlier one, or
/// makes the [Daemon] create or remove the node. Thread-safe.
record MembershipRoutes(Daemon daemon) {
    void addTo(RouteTable routes) {
        routes.add(Routes.INIT, daemon::init);
        routes.add(
                Routes.INIT_IF_NEEDED, request -> daemon.withoutRival(() -> initIfNeeded(request)));
        for (var route : List.of(Routes.INIT_WITH_SECRET, Routes.INIT_WITH_EXPIRING_SECRET)) {
            routes.add(route, request -> daemon.withoutRival(() -> initWithSecret(request)));
        }
        routes.add(Routes.JOIN, request -> join(request, false));
        routes.add(Routes.JOIN_EPHEMERAL, this::joinEphemeral);
        routes.add(Routes.JOIN_IF_NEEDED, request -> join(request, true));
        routes.add(Routes.JOIN_WITH_SECRET, request -> join(request, Credential.SECRET_FILE, true));
        routes.add(Routes.LEAVE, request -> daemon.leave(request, false));
        routes.add(Routes.LEAVE_IF_NEEDED, request -> daemon.leave(request, true));
    }

    private Outcome<Membership> initIfNeeded(InitRequest request) throws IOException {
        JoinedNode node = daemon.node();
        return node == null ? Outcome.changed(daemon.init(request)) : confirm(node, request);
    }

    private Outcome<Membership> initWithSecret(SecretInitRequest request) throws IOException {
        Duration limit = lifetime(request);
        JoinedNode node = daemon.node();
        if (node != null
                && SecretFile.hasCreated(request.secret(), node.components().core.cluster().id())) {
            if (request.neverRotate() || request.rotateAfterSeconds() != null) {
                requireLimit(node.components().joins.secretFile, limit);
            }
            return confirm(node, request.init());
        }
        ClusterSecret secret = SecretFile.parse(request.secret());
        return Outcome.changed(
                daemon.createNode(maker -> maker.first(request.init(), secret, limit)));
    }

    /// Null if the secret file does not expire.
    private static @Nullable Duration lifetime(SecretInitRequest request) throws RefusedException {
        Long seconds = request.rotateAfterSeconds();
        if (seconds == null) {
            return request.neverRotate() ? null : SecretInitRequest.DEFAULT_LIFETIME;
        }
        long most = SecretInitRequest.MAX_LIFETIME.toSeconds();
        if (request.neverRotate() || seconds < 1 || seconds > most) {
            throw RefusedException.of(
                    "give either neverRotate, or rotateAfterSeconds from 1 to " + most, null);
        }
        return Duration.ofSeconds(seconds);
    }

    /// A repeated `init` cannot change the limit, so it fails while the file admits nodes under
    /// another one.
    private static void requireLimit(SecretFileExpiry file, @Nullable Duration wanted)
            throws RefusedException {
        SecretLifetime lifetime = file.lifetime();
        if (file.status().admitsNodes()
                && !Objects.equals(wanted, lifetime == null ? null : lifetime.limit())) {
            throw Diagnosis.of(
                            "this cluster was created with another --rotate-after, which cannot be changed")
                    .fix("omit --rotate-after")
                    .fix(
                            "to make the secret file invalid now, rotate the secret on an admin",
                            "warren secret rotate")
                    .refusal();
        }
    }

    private static Outcome<Membership> confirm(JoinedNode node, InitRequest request)
            throws RefusedException {
        node.components().repeatedJoin.settings().require(request);
        node.components().core.rejoiner().requireMember();
        return Outcome.unchanged(node.membership().withAlreadyMember());
    }

    private Outcome<Membership> joinEphemeral(JoinRequest request) throws IOException {
        if (request.forgetAfterSeconds() == null) {
            throw new MalformedJsonException("field forgetAfterSeconds is missing");
        }
        return join(request, false);
    }

    private Outcome<Membership> join(JoinRequest request, boolean ifNeeded) throws IOException {
        return join(request, Credential.of(request.token()), ifNeeded);
    }

    private Outcome<Membership> join(JoinRequest request, Credential kind, boolean ifNeeded)
            throws IOException {

        Duration forgetAfter = timeout(request);
        return daemon.withoutRival(
                () -> {
                    JoinedNode node = daemon.node();
                    if (node != null) {
                        RepeatedJoin member = node.components().repeatedJoin;
                        Set<NodeId> before = member.alivePeers();
                        if (member.run(request, kind, forgetAfter, ifNeeded)) {
                            boolean reconnected = !before.containsAll(member.alivePeers());
                            return new Outcome<>(
                                    node.membership().withAlreadyMember(), reconnected);
                        }
                    }
                    return Outcome.changed(
                            daemon.join(
                                    request, maker -> maker.joining(request, kind, forgetAfter)));
                });
    }

    /// Null for a permanent node.
    private static @Nullable Duration timeout(JoinRequest request) throws RefusedException {
        Long seconds = request.forgetAfterSeconds();
        try {
            return seconds == null ? null : NodeSettings.timeout(seconds);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), null);
        }
    }
}
