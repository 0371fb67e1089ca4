// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.api.InvitationApi;
import warren.agent.api.NetworkApi;
import warren.agent.api.NodeApi;
import warren.agent.diagnostics.AddressTable;
import warren.agent.diagnostics.LaggingNodes;
import warren.agent.diagnostics.NodeLookup;
import warren.agent.diagnostics.TrustMismatches;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.store.PendingPeer;
import warren.control.AddressReport;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.ClusterContainer;
import warren.control.CniSetup;
import warren.control.DetachRequest;
import warren.control.Detachment;
import warren.control.DockerNetwork;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.Explanation;
import warren.control.KeyStatus;
import warren.control.LaggingNode;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.PingReport;
import warren.control.Problem;
import warren.control.RefusedException;
import warren.control.SecretStatus;
import warren.control.Token;
import warren.control.Trust;
import warren.control.TrustRequest;
import warren.control.WhyRequest;
import warren.net.IpPrefix;

/// Answers what the API asks of a node. Thread-safe.
public final class NodeApiHandler implements NodeApi {
    private final NodeParts parts;

    NodeApiHandler(NodeParts parts) {
        this.parts = parts;
    }

    @Override
    public SecretStatus secret() {
        return parts.report.secret();
    }

    @Override
    public List<LaggingNode> laggingNodes() {
        return LaggingNodes.of(parts.gossip.keyring(), parts.gossip.view());
    }

    @Override
    public SecretStatus rotate() throws IOException {
        requireMember();
        parts.gossip.rotate();
        return parts.report.secret();
    }

    @Override
    public KeyStatus key() {
        return parts.keyRotation.status();
    }

    @Override
    public KeyStatus rotateKey() throws IOException {
        requireMember();
        KeyStatus requested =
                parts.reconciler.ask(
                        () -> {
                            parts.keyRotation.request();
                            return key();
                        });
        parts.reconciler.wake();
        return requested;
    }

    /// Whoever is out would draw a secret for itself alone.
    void requireMember() throws RefusedException {
        String exclusionReason = parts.rejoiner.exclusionReason();
        if (exclusionReason != null) {
            throw new RefusedException(new Problem(exclusionReason, null));
        }
    }

    @Override
    public Endpoints endpoints() {
        return new NodeEndpoints(parts).current();
    }

    @Override
    public Endpoints endpoints(EndpointRequest request) throws IOException {
        return new NodeEndpoints(parts).replace(request.endpoints());
    }

    @Override
    public Trust trust() {
        List<IpPrefix> subnets = parts.trusted.all();
        return new Trust(
                subnets.stream().map(IpPrefix::toString).toList(),
                TrustMismatches.without(subnets, parts.gossip.view()));
    }

    @Override
    public Trust trust(TrustRequest request) throws IOException {
        parts.reconciler.trust(request);
        parts.reconciler.passNow();
        return trust();
    }

    @Override
    public NodeRef evict(NodeRequest request) throws IOException {
        requireMember();
        PendingPeer pending = pendingPeer(request);
        if (pending != null) {
            parts.gossip.evict(pending.id(), pending.name());
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        parts.gossip.evict(member.id(), member.record().name());
        parts.reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    @Override
    public NodeRef forget(NodeRequest request) throws IOException {
        PendingPeer pending = pendingPeer(request);
        if (pending != null && parts.gossip.forget(pending.id())) {
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        if (!parts.gossip.forget(member.id())) {
            throw notDead(member);
        }
        parts.reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    /// Only by its full ID, which `status` prints: a current member may have the same name.
    private @Nullable PendingPeer pendingPeer(NodeRequest request) {
        return parts.gossip.pendingPeers().stream()
                .filter(peer -> peer.id().toString().equals(request.node()))
                .findFirst()
                .orElse(null);
    }

    private static RefusedException notDead(Member member) {
        String name = member.record().name();
        return new RefusedException(
                switch (member.state()) {
                    case ALIVE ->
                            new Problem(
                                    name + " is alive, and only dead nodes can be forgotten",
                                    "run `warren leave` on that node, or `warren evict` on this one");
                    case LEFT -> new Problem(name + " has left already", null);
                    case SUSPECT, DEAD, FORGOTTEN ->
                            new Problem(
                                    name + " does not answer, but is not known to be dead yet",
                                    "try again in ten seconds");
                });
    }

    @Override
    public List<PeerStatus> peers() {
        return parts.report.peers();
    }

    @Override
    public List<ClusterContainer> containers() {
        return parts.names.containers();
    }

    @Override
    public Explanation why(WhyRequest request) throws IOException {
        return parts.diagnostics.why(request);
    }

    @Override
    public List<MatrixRow> matrix(MatrixRequest request) throws IOException {
        return parts.diagnostics.matrix(request);
    }

    @Override
    public PingReport ping(NodeRequest request) throws IOException {
        return parts.diagnostics.ping(request.node());
    }

    @Override
    public Explanation doctor() throws IOException {
        return parts.diagnostics.doctor();
    }

    @Override
    public AddressReport addresses() {
        return AddressTable.of(
                parts.node.cluster(), parts.gossip.view(), parts.reconciler.addressUse());
    }

    @Override
    public Attachment attach(AttachRequest request) throws IOException {
        return parts.attachments.attach(request);
    }

    @Override
    public Detachment detach(DetachRequest request) throws IOException {
        return new Detachment(parts.attachments.detach(request.name()));
    }

    @Override
    public DockerNetwork docker(boolean enabled) throws IOException {
        return enabled ? parts.docker.enable() : parts.docker.disable();
    }

    @Override
    public CniSetup cni(boolean enabled) throws IOException {
        return enabled ? parts.cni.enable() : parts.cni.disable();
    }

    @Override
    public Token token() throws IOException {
        List<HostPort> fallbacks = new ArrayList<>(parts.reconciler.localSeeds());
        // The first seed is the address given to `join --via`, if any.
        parts.settings.current().seeds().stream().limit(1).forEach(fallbacks::add);
        return new Token(parts.joinServer.token(fallbacks).encode());
    }

    @Override
    public InvitationApi invitations() {
        return parts.invitations;
    }

    @Override
    public NetworkApi networks() {
        return parts.networks;
    }

    /// Repeating the eviction of `Web` must not remove `web`.
    private Member named(String wanted) throws RefusedException {
        boolean evicted =
                parts.gossip.keyring().evictions().stream()
                        .anyMatch(it -> it.name().equals(wanted));
        return evicted
                ? NodeLookup.findExactly(wanted, parts.gossip.view())
                : NodeLookup.find(wanted, parts.gossip.view());
    }
}
