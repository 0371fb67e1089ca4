// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.config.AgentConfig;
import warren.agent.diagnostics.TargetResolver.Target;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.member.GossipLoop;
import warren.agent.member.Rejoiner;
import warren.agent.path.SelectedPath;
import warren.agent.probe.Prober;
import warren.agent.reconcile.Reconciler;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.Explanation;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PeerStatus;
import warren.control.PingReport;
import warren.control.Problem;
import warren.control.RefusedException;
import warren.control.Step;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// Answers `warren why`, `ping` and `doctor`, and the questions that other agents ask for theirs.
/// Changes nothing. Thread-safe; methods block for some seconds.
public final class Diagnostics implements AutoCloseable {
    /// For a whole examination by another node.
    private static final Duration REMOTE_WHY_TIMEOUT = Duration.ofSeconds(4);

    /// What the node provides.
    ///
    /// @param names returns the addresses that a name stands for
    /// @param dns tests DNS from inside the containers
    /// @param local runs the local checks
    /// @param peers returns the other nodes as `warren peers` shows them
    /// @param recentPeers the same without waiting for the tunnel
    public record Parts(
            Host host,
            AgentConfig config,
            ClusterDescriptor cluster,
            PacketFilter filter,
            GossipLoop gossip,
            Reconciler reconciler,
            Function<String, List<IpAddress>> names,
            Supplier<List<Step>> dns,
            Supplier<List<CheckResult>> local,
            Prober prober,
            Rejoiner rejoiner,
            Supplier<List<PeerStatus>> peers,
            Supplier<List<PeerSummary>> recentPeers) {}

    private final GossipLoop gossip;
    private final DiagnosticTransport transport;
    private final DiagnosticClient client;
    private final LocalChecks localChecks;
    private final TargetResolver targets;
    private final PathExplainer explainer;
    private final PathPing ping;
    private final PathMatrix matrix;
    private final DiagnosticHandler handler;
    private final Doctor doctor;
    private final Health health;

    public Diagnostics(Parts parts) {
        Host host = parts.host;
        this.gossip = parts.gossip;
        Reconciler reconciler = parts.reconciler;
        IpAddress own = NodeAddress.of(parts.cluster.id(), gossip.view().own().id());
        this.transport = new DiagnosticTransport(host, own, this::handle);
        this.client = new DiagnosticClient(host, gossip, reconciler, transport);
        this.localChecks = new LocalChecks(parts);
        this.targets =
                new TargetResolver(
                        parts.cluster,
                        gossip,
                        name -> {
                            IpAddress here = localChecks.find(name);
                            return here == null ? parts.names.apply(name) : List.of(here);
                        });
        PeerTester tester = new PeerTester(parts, client);
        this.health =
                new Health(
                        host,
                        gossip,
                        reconciler::contacts,
                        peer -> hasRelayedSession(reconciler, peer, host.instant()),
                        parts.local,
                        tester::testAll);
        this.explainer = new PathExplainer(parts, localChecks, targets, client, tester, health);
        this.ping = new PathPing(host, reconciler, client, explainer);
        this.matrix = new PathMatrix(parts, client, health);
        this.handler =
                new DiagnosticHandler(host, gossip, localChecks, client, explainer, ping, matrix);
        this.doctor = new Doctor(parts, client, health);
    }

    /// A selected relay is not enough: it is also tried when no path works at all.
    private static boolean hasRelayedSession(Reconciler reconciler, NodeId peer, Instant now) {
        PeerWatch.Contact contact = reconciler.contacts().get(peer);
        return reconciler.selectedPaths().all().get(peer) instanceof SelectedPath.Relayed path
                && contact != null
                && contact.isConnectedAt(path.relay(), now);
    }

    public Health health() {
        return health;
    }

    public void start() {
        transport.start();
    }

    @Override
    public void close() throws IOException {
        transport.close();
    }

    private byte @Nullable [] handle(IpAddress from, byte[] request) throws IOException {
        return handler.handle(from, request);
    }

    /// Explains why one place reaches another, or does not.
    public Explanation why(WhyRequest request) throws IOException {
        Target start = request.from() == null ? Target.LOCAL_NODE : targets.resolve(request.from());
        Member node = start.node();
        if (node == null) {
            return explainer.explain(start.address(), request.to());
        }
        String source = start.address() == null ? "" : start.address().toString();
        MemberQuestion message =
                MemberQuestion.about(Ask.WHY, source, targets.portable(request.to()));
        byte[] response = client.request(node, message, REMOTE_WHY_TIMEOUT);
        if (response != null) {
            Explanation there = Message.read(Explanation.class, response);
            return new Explanation(
                    there.good(),
                    there.verdict(),
                    there.steps(),
                    there.findings().stream()
                            .map(each -> each.node() == null ? each.on(node.record().name()) : each)
                            .toList());
        }
        Explanation here = explainer.explain(null, node.id().toString());
        String verdict = "cannot ask " + node.record().name() + ": " + here.verdict();
        return new Explanation(false, verdict, here.steps(), here.findings());
    }

    public List<MatrixRow> matrix(MatrixRequest request) throws IOException {
        return matrix.collect(request);
    }

    /// Measures the path to a node, or to a container there.
    public PingReport ping(String wanted) throws IOException {
        Target target = targets.resolve(wanted);
        if (target.node() == null) {
            throw new RefusedException(new Problem("that is on the local node", null));
        }
        return ping.ping(gossip.view().own().name(), target.node(), target.address());
    }

    /// Checks this machine against the network requirements.
    public Explanation doctor() throws IOException {
        return doctor.run();
    }
}
