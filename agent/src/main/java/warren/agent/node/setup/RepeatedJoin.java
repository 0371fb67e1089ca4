// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeSettings;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.join.SecretFile;
import warren.agent.membership.websocket.EntryDialing;
import warren.agent.reconcile.Reconciler;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinFailure;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.JoinRequest;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

/// `warren join` on a member of that cluster. Reconnects it at the addresses of the invitation or
/// token, with the node's own secrets, so an invitation is not used up. Blocks the calling thread.
public record RepeatedJoin(NodeCore core, Reconciler reconciler, SameSettings settings) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// @param issuer null for a token or a secret file
    /// @param dialed whether the issuer connects to this node
    private record Target(
            List<HostPort> seeds,
            @Nullable WebSocketUrl entryPoint,
            @Nullable NodeId issuer,
            boolean dialed) {}

    /// Returns false if the request is for another cluster. Unless `ifNeeded`, it also does for a
    /// token that leads to no missing peer.
    ///
    /// @param forgetAfter null without `--ephemeral`
    public boolean run(
            JoinRequest request, Credential kind, @Nullable Duration forgetAfter, boolean ifNeeded)
            throws IOException {
        Target target = target(request.token(), kind);
        if (target == null) {
            return false;
        }
        requireRole(kind);
        settings.requireTimeout(forgetAfter);
        JoinSeeds seeds = seeds(request, kind, target);
        NodeId issuer = target.issuer();
        if (ifNeeded && (issuer == null || target.dialed())) {
            confirm(request, seeds);
        } else if (issuer == null) {
            return withToken(request, seeds);
        } else if (target.dialed()) {
            awaitIssuer(request, issuer);
        } else {
            withInvitation(request, kind, seeds, issuer);
        }
        return true;
    }

    /// Otherwise an operator would take an admin for a worker, or leave an admin's credential on
    /// one.
    private void requireRole(Credential kind) throws RefusedException {
        boolean isWorker = core.saved().own().isWorker();
        if (kind == Credential.WORKER_INVITATION && !isWorker) {
            throw Diagnosis.of(
                            "this node is an admin, and an invitation does not change a member's role")
                    .fix(
                            "to make it a worker, evict it on another admin, run `warren leave --force` here, and join with a new invitation")
                    .refusal();
        }
        if (isWorker && kind != Credential.WORKER_INVITATION) {
            throw Diagnosis.of(
                            "this node is a worker, and was given a credential that admits admins")
                    .fix(
                            kind.isInvitation()
                                    ? "run `warren invite revoke ID` on the admin that issued it"
                                    : "run `warren secret rotate` on an admin")
                    .fix("reconnect with an invitation from `warren invite --worker`")
                    .refusal();
        }
    }

    /// The addresses of other members at which this node may reconnect.
    private JoinSeeds seeds(JoinRequest request, Credential kind, Target target)
            throws RefusedException {
        if (target.dialed()) {
            return new JoinSeeds(List.of());
        }
        JoinSeeds seeds =
                kind == Credential.SECRET_FILE
                        ? JoinSeeds.only(request.via(), core.config())
                        : JoinSeeds.of(
                                request.via(),
                                target.seeds(),
                                target.entryPoint(),
                                EntryDialing.proxies(core.config()));
        return seeds.without(Rejoiner.addresses(core.gossip().view().own()));
    }

    /// Succeeds on any member with these settings. Tries the seeds only if a peer is missing.
    private void confirm(JoinRequest request, JoinSeeds seeds) throws IOException {
        settings.require(request);
        if (isAnyPeerMissing() && !seeds.addresses().isEmpty()) {
            try {
                connect(seeds, null);
            } catch (JoinDialer.NotJoinedException _) {
                // The node is still a member, and the command reports how many peers it reaches.
            }
        }
        core.rejoiner().requireMember();
    }

    /// The issuer notices that it has dialed a member, and reconnects itself.
    private void awaitIssuer(JoinRequest request, NodeId issuer) throws IOException {
        settings.require(request);
        core.rejoiner().requireMember();
        BooleanSupplier connected =
                () -> issuer.equals(core.self()) || alivePeers().contains(issuer);
        if (!core.host().await(connected, POLL_NANOS, JoinAddress.Inbound.TIMEOUT.toNanos())) {
            Diagnosis absent =
                    Diagnosis.of(
                                    "cannot reconnect: the invitation's issuer did not connect to this node")
                            .because("this node is already a member of that cluster")
                            .fix(
                                    "open TCP port "
                                            + core.config().joinPort()
                                            + " of this host, and check that the issuer's agent runs")
                            .fix(
                                    "if this node was evicted, run `warren leave --force` and join again")
                            .fix("if this only repeats an earlier join, add `--if-needed`");
            throw new RefusedException(absent, true);
        }
    }

    /// Runs the join exchange with the member at an address, and remembers that address.
    public void connectTo(HostPort member) throws IOException {
        connect(new JoinSeeds(JoinAddress.tcp(List.of(member))), null);
    }

    /// Saves an address at which a member was reached.
    public void remember(HostPort member) throws IOException {
        reconciler.run(() -> saveSeeds(List.of(member)));
    }

    private void withInvitation(
            JoinRequest request, Credential kind, JoinSeeds seeds, NodeId issuer)
            throws IOException {
        settings.require(request);
        // A worker asks anyway: it may just have been evicted, to be invited with other limits.
        boolean connected =
                issuer.equals(core.gossip().view().own().id()) || alivePeers().contains(issuer);
        if (!seeds.addresses().isEmpty()
                && (request.via() != null || !connected || core.saved().own().isWorker())) {
            reconnect(seeds, kind, issuer);
        }
        core.rejoiner().requireMember();
    }

    /// A token names no node, so any missing peer is a reason to try its addresses.
    private boolean withToken(JoinRequest request, JoinSeeds seeds) throws IOException {
        if (seeds.addresses().isEmpty() || (request.via() == null && !isAnyPeerMissing())) {
            return false;
        }
        settings.require(request);
        Set<NodeId> connected = alivePeers();
        NodeId responder = reconnect(seeds, Credential.TOKEN, null);
        core.rejoiner().requireMember();
        return request.via() != null || !connected.contains(responder);
    }

    public Set<NodeId> alivePeers() {
        return core.gossip().view().alive().stream().map(Member::id).collect(Collectors.toSet());
    }

    /// Null if the credential is for another cluster.
    private @Nullable Target target(String text, Credential kind) throws RefusedException {
        ClusterId own = core.cluster().id();
        return switch (kind) {
            case SECRET_FILE ->
                    SecretFile.hasCreated(text, own)
                            ? new Target(List.of(), null, null, false)
                            : null;
            case INVITATION, WORKER_INVITATION -> {
                Invitation it = Redeemer.parse(text);
                yield it.cluster().equals(own)
                        ? new Target(it.seeds(), it.entryPoint(), it.issuer().id(), it.isDialed())
                        : null;
            }
            case TOKEN -> {
                JoinToken token = NodeMaker.token(text);
                token.secret().destroy();
                yield token.cluster().equals(own)
                        ? new Target(token.seeds(), null, null, false)
                        : null;
            }
        };
    }

    private boolean isAnyPeerMissing() {
        return core.gossip().view().listed().stream()
                .anyMatch(it -> it.state() != MemberState.ALIVE);
    }

    /// Returns the member that answered; null if none did and that is no error.
    private @Nullable NodeId reconnect(JoinSeeds seeds, Credential kind, @Nullable NodeId issuer)
            throws IOException {
        try {
            return connect(seeds, issuer);
        } catch (JoinDialer.NotJoinedException e) {
            core.rejoiner().requireMember();
            if (issuer != null && e.reason() != JoinFailure.EVICTED && isKnown(seeds)) {
                return null; // a repeat, as from cloud-init: the agent keeps trying these addresses
            }
            throw JoinCause.explain(e, kind, ownAddresses()).withContext("cannot reconnect: ");
        }
    }

    @CanIgnoreReturnValue
    private NodeId connect(JoinSeeds seeds, @Nullable NodeId issuer) throws IOException {
        JoinDialer.Welcome welcome = core.rejoiner().joinAt(seeds.addresses(), issuer);
        reconciler.run(() -> saveSeeds(seeds.tcp()));
        reconciler.awaitTunnel(welcome.joined().responder());
        return welcome.joined().responder().id();
    }

    private boolean isKnown(JoinSeeds seeds) {
        List<JoinAddress> known =
                new ArrayList<>(JoinAddress.tcp(core.settings().current().seeds()));
        for (Member member : core.gossip().view().listed()) {
            WebSocketUrl url = member.record().entryPoint();
            if (url != null) {
                known.add(new JoinAddress.WebSocket(url, EntryDialing.proxies(core.config())));
            }
        }
        return known.containsAll(seeds.addresses());
    }

    private List<IpAddress> ownAddresses() throws IOException {
        try (Kernel kernel = core.host().openKernel()) {
            return new HostNetwork(kernel.snapshot()).ownAddresses();
        }
    }

    /// An address given with `--via` may be in no record, so recovery needs it after a restart.
    private void saveSeeds(List<HostPort> seeds) throws IOException {
        NodeSettings old = core.settings().current();
        List<HostPort> merged = JoinSeeds.merge(seeds, old.seeds());
        if (!merged.equals(old.seeds())) {
            core.settings().save(old.withSeeds(merged));
        }
    }
}
