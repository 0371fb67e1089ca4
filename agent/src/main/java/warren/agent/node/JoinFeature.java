// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.status.DuplicateNodes;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.invitation.InvitationDialer;
import warren.agent.membership.invitation.Invitations;
import warren.agent.membership.join.JoinServer;
import warren.agent.membership.join.PendingPeerDialer;
import warren.agent.membership.join.SecretFileExpiry;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MemberListener;
import warren.agent.node.setup.RepeatedJoin;
import warren.agent.reconcile.RecordPublisher;
import warren.cluster.join.InvitationId;
import warren.cluster.join.JoinToken;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.control.Routes;
import warren.control.Token;

/// Lets other nodes join through this node, with a token, an invitation or a secret file.
final class JoinFeature implements Feature {
    final Invitations invitations;
    final JoinServer server;
    final SecretFileExpiry secretFile;
    private final NodeCore core;
    private final RecordPublisher publisher;
    private final PendingPeerDialer pendingDialer;

    JoinFeature(
            NodeCore core,
            RecordPublisher publisher,
            MemberListener listener,
            RepeatedJoin rejoin,
            InvitationDialer.Workers workers)
            throws IOException {
        this.core = core;
        this.publisher = publisher;
        Host host = core.host();
        GossipLoop gossip = core.gossip();
        Supplier<@Nullable Diagnosis> exclusion = core.rejoiner()::exclusion;
        pendingDialer = new PendingPeerDialer(host, gossip, core.rejoiner());
        var dialer = new InvitationDialer(core, this::dialHolder, rejoin::connectTo, workers);
        invitations = new Invitations(core, publisher::localSeeds, dialer);
        secretFile = new SecretFileExpiry(host, core.saved(), core.files().directory(), gossip);
        server =
                new JoinServer(
                        host, core.saved(), gossip, exclusion, listener, invitations, secretFile);
    }

    @Override
    public void register(Registry registry) {
        invitations.register(registry);
        registry.addRoute(Routes.TOKEN, _ -> new Token(token().encode()));
        registry.addRoute(Routes.SECRET_FILE, _ -> secretFile.status());
        registry.addFindings(Check.MEMBER, () -> DuplicateNodes.sameName(core.gossip().view()));
        registry.addFindings(Check.MEMBER, server::problems);
        registry.addFinding(Check.MEMBER, secretFile::problem);
        registry.addFindings(Check.MEMBER, pendingDialer::problems);
    }

    private boolean dialHolder(HostPort holder, InvitationId id) throws IOException {
        return server.dialHolder(holder, id);
    }

    private JoinToken token() throws IOException {
        List<HostPort> fallbacks = new ArrayList<>(publisher.localSeeds());
        // The first seed is the address given to `join --via`, if any.
        core.settings().current().seeds().stream().limit(1).forEach(fallbacks::add);
        return server.token(fallbacks);
    }

    /// Expires invitations and the secret file, reopens the join port, and dials the holders of
    /// invitations and the peers that have yet to migrate.
    void poll() {
        invitations.poll();
        secretFile.poll();
        server.open(core.config().joinPort());
        invitations.dialHolders();
        pendingDialer.poll();
    }
}
