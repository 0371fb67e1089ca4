// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.feature.NodeCore;
import warren.agent.invitation.Redeemer;
import warren.agent.join.JoinAddress;
import warren.agent.join.JoinDialer;
import warren.agent.join.Rejoiner;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.map.EndpointInput;
import warren.agent.reconcile.Reconciler;
import warren.agent.store.NodeSettings;
import warren.agent.websocket.EntryDialing;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.JoinRequest;
import warren.control.RefusedException;
import warren.control.api.RefusalDetail;
import warren.control.api.Remedy;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

/// `warren join` on a member of that cluster. Reconnects it at the addresses of the invitation or
/// token, with the node's own secrets, so an invitation is not used up. Blocks the calling thread.
record RepeatedJoin(NodeCore core, Reconciler reconciler, BooleanSupplier overlapAllowed) {
    /// @param issuer null for a token
    private record Target(
            ClusterId cluster,
            List<HostPort> seeds,
            @Nullable WebSocketUrl entryPoint,
            @Nullable NodeId issuer) {}

    /// Returns false if the request is for another cluster, or is a token that leads to no missing
    /// peer.
    ///
    /// @param forgetAfter null without `--ephemeral`
    boolean run(JoinRequest request, @Nullable Duration forgetAfter) throws IOException {
        Target target = target(request.token());
        if (!target.cluster().equals(core.cluster().id())) {
            return false;
        }
        requireSameTimeout(forgetAfter);
        var proxies = EntryDialing.proxies(core.config());
        JoinSeeds seeds =
                JoinSeeds.of(request.via(), target.seeds(), target.entryPoint(), proxies)
                        .without(Rejoiner.addresses(core.gossip().view().own()));
        NodeId issuer = target.issuer();
        if (issuer == null) {
            return withToken(request, seeds);
        }
        withInvitation(request, seeds, issuer);
        return true;
    }

    private void withInvitation(JoinRequest request, JoinSeeds seeds, NodeId issuer)
            throws IOException {
        requireSameSettings(request);
        boolean connected =
                issuer.equals(core.gossip().view().own().id()) || alivePeers().contains(issuer);
        if (!seeds.addresses().isEmpty() && (request.via() != null || !connected)) {
            reconnect(seeds, issuer);
        }
        core.rejoiner().requireMember();
    }

    /// A token names no node, so any missing peer is a reason to try its addresses.
    private boolean withToken(JoinRequest request, JoinSeeds seeds) throws IOException {
        if (seeds.addresses().isEmpty() || (request.via() == null && !isAnyPeerMissing())) {
            return false;
        }
        requireSameSettings(request);
        Set<NodeId> connected = alivePeers();
        NodeId responder = reconnect(seeds, null);
        core.rejoiner().requireMember();
        return request.via() != null || !connected.contains(responder);
    }

    private Set<NodeId> alivePeers() {
        return core.gossip().view().alive().stream().map(Member::id).collect(Collectors.toSet());
    }

    private static Target target(String text) throws RefusedException {
        if (Invitation.hasPrefix(text)) {
            Invitation invitation = Redeemer.parse(text);
            return new Target(
                    invitation.cluster(),
                    invitation.seeds(),
                    invitation.entryPoint(),
                    invitation.issuer().id());
        }
        JoinToken token = NodeMaker.token(text);
        token.secret().destroy();
        return new Target(token.cluster(), token.seeds(), null, null);
    }

    private boolean isAnyPeerMissing() {
        return core.gossip().view().listed().stream()
                .anyMatch(it -> it.state() != MemberState.ALIVE);
    }

    /// These options take effect only on a new node, so they must match what this one has.
    private void requireSameSettings(JoinRequest request) throws RefusedException {
        NodeSettings saved = core.settings().current();
        if (request.name() != null && !request.name().equals(saved.name())) {
            throw refused(
                    "as " + saved.name() + ", and a node cannot be renamed",
                    "omit --name",
                    "to use another name, run `warren leave` and join again");
        }
        List<HostPort> endpoints =
                EndpointInput.parse(request.endpoints(), core.config().tunnelPort());
        if (!endpoints.isEmpty() && !Set.copyOf(endpoints).equals(Set.copyOf(saved.endpoints()))) {
            throw refused(
                    "with other endpoints",
                    "omit --endpoint, and change them with `warren endpoint --set`");
        }
        if (request.allowOverlap() && !overlapAllowed.getAsBoolean()) {
            throw refused(
                    "without --allow-overlap",
                    "omit it, set `allow-overlap = on` in agent.conf and restart the agent");
        }
    }

    private void requireSameTimeout(@Nullable Duration forgetAfter) throws RefusedException {
        Duration saved = core.settings().current().forgetAfter();
        if (forgetAfter != null && !forgetAfter.equals(saved)) {
            throw refused(
                    saved == null
                            ? "as a permanent node"
                            : "with --forget-after " + saved.toSeconds() + "s",
                    "omit --ephemeral and --forget-after",
                    "to change them, run `warren leave` and join again");
        }
    }

    private static RefusedException refused(String how, String... fixes) {
        List<Remedy> remedies = Stream.of(fixes).map(Remedy::of).toList();
        return RefusalDetail.of("this node has already joined " + how, List.of(), remedies, false)
                .exception();
    }

    /// Returns the member that answered; null if none did and that is no error.
    private @Nullable NodeId reconnect(JoinSeeds seeds, @Nullable NodeId issuer)
            throws IOException {
        JoinDialer.Welcome welcome;
        try {
            welcome = core.rejoiner().joinAt(seeds.addresses(), issuer);
        } catch (JoinDialer.NotJoinedException e) {
            core.rejoiner().requireMember();
            if (issuer != null && isKnown(seeds)) {
                return null; // a repeat, as from cloud-init: the agent keeps trying these addresses
            }
            throw JoinCause.explain(e, issuer != null, ownAddresses())
                    .withContext("cannot reconnect: ")
                    .exception();
        }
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
