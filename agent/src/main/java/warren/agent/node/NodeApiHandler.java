// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.api.DeviceApi;
import warren.agent.api.InvitationApi;
import warren.agent.api.NetworkApi;
import warren.agent.api.NodeApi;
import warren.agent.attach.Attachments;
import warren.agent.cni.CniEngine;
import warren.agent.container.AccessRule;
import warren.agent.diagnostics.Diagnostics;
import warren.agent.diagnostics.status.AddressTable;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.status.TrustMismatches;
import warren.agent.docker.DockerEngine;
import warren.agent.fastpath.steering.FastPathStep;
import warren.agent.host.Loop;
import warren.agent.key.KeyRotation;
import warren.agent.map.LiveMap;
import warren.agent.member.GossipLoop;
import warren.agent.member.NodeLookup;
import warren.agent.member.Rejoiner;
import warren.agent.names.Names;
import warren.agent.problem.Refusal;
import warren.agent.reconcile.Reconciler;
import warren.agent.reconcile.TrustedSubnets;
import warren.cluster.join.JoinToken;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.store.PendingPeer;
import warren.control.AddressReport;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.ClusterContainer;
import warren.control.CniSetup;
import warren.control.ContainerRule;
import warren.control.DetachRequest;
import warren.control.Detachment;
import warren.control.DockerNetwork;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.Explanation;
import warren.control.FastPathStatus;
import warren.control.KeyStatus;
import warren.control.LaggingNode;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.PingReport;
import warren.control.ProtectedAttachRequest;
import warren.control.RefusedException;
import warren.control.SecretStatus;
import warren.control.Token;
import warren.control.Trust;
import warren.control.TrustRequest;
import warren.control.WebSocketStatus;
import warren.control.WhyRequest;
import warren.net.IpPrefix;

/// Handles the API's requests to a running node. Thread-safe.
record NodeApiHandler(
        LiveMap map,
        GossipLoop gossip,
        Rejoiner rejoiner,
        Reconciler reconciler,
        KeyRotation keyRotation,
        FastPathStep fastPathStep,
        TrustedSubnets trusted,
        NodeEndpoints ownEndpoints,
        Attachments attachments,
        Names names,
        DockerEngine docker,
        CniEngine cni,
        StatusReport report,
        Diagnostics diagnostics,
        Loop.Work<JoinToken> joinToken,
        InvitationApi invitations,
        NetworkApi networks,
        DeviceApi devices)
        implements NodeApi {

    @Override
    public SecretStatus secret() {
        return report.secret();
    }

    @Override
    public FastPathStatus fastPath() {
        return fastPathStep.status();
    }

    @Override
    public WebSocketStatus webSocket() {
        return new WebSocketStatus(Objects.toString(gossip.view().own().entryPoint(), null));
    }

    @Override
    public List<LaggingNode> laggingNodes() {
        return report.laggingNodes();
    }

    @Override
    public SecretStatus rotate() throws IOException {
        rejoiner.requireMember();
        gossip.secrets().rotate();
        return report.secret();
    }

    @Override
    public KeyStatus key() {
        return keyRotation.status();
    }

    @Override
    public KeyStatus rotateKey() throws IOException {
        rejoiner.requireMember();
        KeyStatus requested =
                reconciler.call(
                        () -> {
                            keyRotation.request();
                            return key();
                        });
        reconciler.wake();
        return requested;
    }

    @Override
    public Endpoints endpoints() {
        return ownEndpoints.current();
    }

    @Override
    public Endpoints endpoints(EndpointRequest request) throws IOException {
        return ownEndpoints.replace(request.endpoints());
    }

    @Override
    public Trust trust() {
        List<IpPrefix> subnets = trusted.all();
        return new Trust(
                subnets.stream().map(IpPrefix::toString).toList(),
                TrustMismatches.without(subnets, gossip.view()));
    }

    @Override
    public Trust trust(TrustRequest request) throws IOException {
        reconciler.trust(request);
        reconciler.passNow();
        return trust();
    }

    @Override
    public NodeRef evict(NodeRequest request) throws IOException {
        rejoiner.requireMember();
        PendingPeer pending = pendingPeer(request);
        if (pending != null) {
            gossip.secrets().evict(pending.id(), pending.name());
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        gossip.secrets().evict(member.id(), member.record().name());
        reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    @Override
    public NodeRef forget(NodeRequest request) throws IOException {
        PendingPeer pending = pendingPeer(request);
        if (pending != null && gossip.forget(pending.id())) {
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        if (!gossip.forget(member.id())) {
            throw notDead(member);
        }
        reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    /// Only by its full ID, which `status` prints: a current member may have the same name.
    private @Nullable PendingPeer pendingPeer(NodeRequest request) {
        return gossip.pendingPeers().stream()
                .filter(peer -> peer.id().toString().equals(request.node()))
                .findFirst()
                .orElse(null);
    }

    private static RefusedException notDead(Member member) {
        String name = member.record().name();
        if (member.state() == MemberState.ALIVE) {
            return Refusal.of(
                    name + " is alive, and only dead nodes can be forgotten",
                    "run `warren leave` on that node, or `warren evict` on this one");
        }
        return member.state() == MemberState.LEFT
                ? Refusal.of(name + " has already left", null)
                : Refusal.of(
                        name + " does not answer, but is not known to be dead yet",
                        "try again in ten seconds");
    }

    @Override
    public List<PeerStatus> peers() {
        return report.peers();
    }

    @Override
    public List<ClusterContainer> containers() {
        return names.containers();
    }

    @Override
    public Explanation why(WhyRequest request) throws IOException {
        return diagnostics.why(request);
    }

    @Override
    public List<MatrixRow> matrix(MatrixRequest request) throws IOException {
        return diagnostics.matrix(request);
    }

    @Override
    public PingReport ping(NodeRequest request) throws IOException {
        return diagnostics.ping(request.node());
    }

    @Override
    public Explanation doctor() throws IOException {
        return diagnostics.doctor();
    }

    @Override
    public AddressReport addresses() {
        return new AddressTable(map.get()).report(true);
    }

    @Override
    public Attachment attach(AttachRequest request) throws IOException {
        return attachments.attach(request, null);
    }

    @Override
    public Attachment attachProtected(ProtectedAttachRequest request) throws IOException {
        AccessRule rule;
        try {
            rule = AccessRule.parse(request.allow());
        } catch (IllegalArgumentException e) {
            throw Refusal.of(String.valueOf(e.getMessage()), null);
        }
        return attachments.attach(request.container(), rule);
    }

    @Override
    public List<ContainerRule> rules() {
        return diagnostics.rules();
    }

    @Override
    public Detachment detach(DetachRequest request) throws IOException {
        return new Detachment(attachments.detach(request.name()));
    }

    @Override
    public DockerNetwork docker(boolean enabled) throws IOException {
        return enabled ? docker.enable() : docker.disable();
    }

    @Override
    public CniSetup cni(boolean enabled) throws IOException {
        return enabled ? cni.enable() : cni.disable();
    }

    @Override
    public Token token() throws IOException {
        return new Token(joinToken.run().encode());
    }

    /// Repeating the eviction of `Web` must not remove `web`.
    private Member named(String wanted) throws RefusedException {
        boolean evicted =
                gossip.keyring().evictions().stream().anyMatch(it -> it.name().equals(wanted));
        return evicted
                ? NodeLookup.findExactly(wanted, gossip.view())
                : NodeLookup.find(wanted, gossip.view());
    }
}
