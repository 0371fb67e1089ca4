// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.traffic.FlowCount;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.machine.tunnel.TunnelKeys;
import warren.agent.membership.key.KeyRotation;
import warren.cluster.gossip.Gossip;
import warren.cluster.gossip.GossipEvent;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.Instance;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.control.ContainerStatus;
import warren.control.MemberQuestion;
import warren.control.TrafficPage;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;

/// One member: the real gossip core, and what an agent does around it. Confined to the loop.
final class SimulatedMember implements Gossip.Outbox {
    /// An agent needs 100 to 300 ms until its tunnel reflects a new record.
    private static final long RECONCILE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The number that the core gives its first page. All members start with exactly that page, and
    /// so need not exchange a million pages first.
    private static final long FIRST_PAGE_SEQUENCE = (1 << 20) + 1;

    final int index;
    final Identity identity;
    final MemberTunnel tunnel;

    private final Fleet fleet;
    private final IpAddress address;
    private final PrivateKey privateKey;
    private final TunnelKeys presharedKeys;
    private final Gossip gossip;
    private EventLoop.@Nullable Socket gossipSocket;
    private EventLoop.@Nullable Socket agentSocket;
    private @Nullable MemberProber prober;
    private @Nullable NodeId realNode;
    private boolean running = true;
    private long tickNanos = Long.MAX_VALUE;

    SimulatedMember(Fleet fleet, int index) {
        this.fleet = fleet;
        this.index = index;
        this.identity = Identity.generate(fleet.random);
        this.address = NodeAddress.of(fleet.cluster, identity.id());
        this.privateKey = KeyRotation.generate(fleet.random);
        this.tunnel = new MemberTunnel(fleet, privateKey);
        this.presharedKeys = new TunnelKeys(identity, this::secrets);
        Endpoint endpoint = FleetLayout.endpoint(index);
        NodeContent content =
                new NodeContent(
                        1,
                        Instance.draw(Instant.now().getEpochSecond(), fleet.random),
                        FleetLayout.name(index),
                        tunnel.publicKey(),
                        List.of(HostPort.of(endpoint.address(), endpoint.port())),
                        FleetLayout.JOIN_PORT,
                        List.of(new Claim(FleetLayout.block(index), 1 + index)),
                        List.of(fleet.cores.secret().tag()));
        NodeRecord own = NodeRecord.sign(content, identity, fleet.cluster);
        Random random = new Random(fleet.random.nextLong());
        this.gossip = fleet.cores.create(identity, own, this, random, fleet.loop.now());
    }

    NamePage signNames() {
        return NamePage.sign(
                0, FIRST_PAGE_SEQUENCE, FleetLayout.names(index), identity, fleet.cluster);
    }

    void start(List<KnownNode> members, List<NamePage> names) throws IOException {
        gossip.learn(members, fleet.loop.now());
        gossip.restoreNames(names.stream().filter(page -> !page.node().equals(id())).toList());
        int _ = gossip.publishNames(FleetLayout.names(index), fleet.loop.now());
        tunnel.listen(FleetLayout.endpoint(index), this::onProbe);
        gossipSocket =
                fleet.loop.listen(
                        Endpoint.of(address, Gossip.PORT),
                        (from, payload) -> onGossip(from.address(), payload));
        agentSocket = fleet.loop.listen(Endpoint.of(address, AgentSocket.PORT), this::onRequest);
        reschedule();
    }

    NodeId id() {
        return identity.id();
    }

    IpAddress address() {
        return address;
    }

    /// Call [#reschedule] after changing it.
    Gossip gossip() {
        return gossip;
    }

    List<ClusterSecret> secrets() {
        return gossip.epochs().stream().map(Epoch::clusterSecret).toList();
    }

    boolean isRunning() {
        return running;
    }

    void vanish() {
        running = false;
        tunnel.switchOff();
    }

    FleetView.Peer viewOf(NodeId node) {
        Member member = gossip.member(node);
        return new FleetView.Peer(member == null ? null : member.state(), tunnel.peerKey());
    }

    /// Stores a record that arrived in a key notice.
    void learn(NodeRecord record) {
        gossip.learn(List.of(new KnownNode(record, MemberState.ALIVE, 1)), fleet.loop.now());
        reschedule();
    }

    /// Sets the timer for the gossip core's next deadline.
    void reschedule() {
        long next = Math.max(fleet.loop.now(), gossip.nextDeadline());
        if (next < tickNanos) {
            tickNanos = next;
            fleet.loop.at(next, () -> tick(next));
        }
    }

    private void tick(long dueNanos) {
        if (running && tickNanos == dueNanos) {
            tickNanos = Long.MAX_VALUE;
            long _ = gossip.onTimer(fleet.loop.now());
            reschedule();
        }
    }

    private void onGossip(IpAddress from, byte[] payload) {
        if (running) {
            gossip.onDatagram(from, payload, fleet.loop.now());
            reschedule();
        }
    }

    private void onProbe(Endpoint from, byte[] datagram) {
        if (prober != null) {
            prober.receive(from, datagram);
        }
    }

    /// Answers a request for traffic with a flow from each container, and any other diagnostic
    /// request as an `echo`, the only one that a node sends unprompted.
    private void onRequest(Endpoint from, byte[] datagram) {
        if (agentSocket != null && DiagnosticDatagram.isRequest(datagram)) {
            byte[] request = DiagnosticDatagram.json(datagram);
            byte[] response =
                    DiagnosticDatagram.asks(request, MemberQuestion.Ask.TRAFFIC)
                            ? traffic().json()
                            : DiagnosticDatagram.padded(
                                    new ContainerStatus("", FleetLayout.host(index).toString())
                                            .json(),
                                    request.length);
            agentSocket.send(
                    from,
                    DiagnosticDatagram.response(DiagnosticDatagram.number(datagram), response));
        }
    }

    private TrafficPage traffic() {
        List<IpAddress> addresses =
                FleetLayout.names(index).stream().map(NamedAddress::address).distinct().toList();
        List<FlowCount> flows =
                addresses.stream()
                        .skip(1)
                        .map(
                                it ->
                                        new FlowCount(
                                                new FlowGroup(
                                                        it,
                                                        addresses.getFirst(),
                                                        Ports.Protocol.TCP,
                                                        80),
                                                FlowCount.Source.BOTH,
                                                1,
                                                1000))
                        .toList();
        return new TrafficPage(FlowCount.encode(flows), false, false);
    }

    @Override
    public void send(NodeId to, IpAddress destination, byte[] payload) {
        SimulatedMember other = fleet.member(to);
        if (other != null) {
            fleet.transmit(() -> other.onGossip(address, payload));
        } else if (gossipSocket != null) {
            gossipSocket.send(Endpoint.of(destination, Gossip.PORT), payload);
        }
    }

    /// The core must not be changed during its own call, so all reactions are scheduled.
    @Override
    public void on(GossipEvent event) {
        switch (event) {
            case GossipEvent.MemberChanged(Member member) when member.state() == MemberState.DEAD ->
                    fleet.declaredDead(member.id());
            case GossipEvent.RecordChanged(NodeRecord record)
                    when fleet.member(record.id()) == null -> {
                realNode = record.id();
                fleet.realNodeJoined(record.id());
                reconcileSoon();
            }
            case GossipEvent.EpochsChanged _ -> {
                fleet.loop.after(0, this::announceSecrets);
                reconcileSoon();
            }
            case GossipEvent.SecretDue(NodeRecord holder, int under) ->
                    fleet.joins.fetchSecret(this, holder, under);
            case GossipEvent.RecoveryDue(NodeRecord target) when target != null ->
                    fleet.joins.recover(this, target);
            default -> {
                // the benchmark causes no other event that needs a reaction
            }
        }
    }

    private void announceSecrets() {
        NodeContent content = gossip.own().content();
        List<Integer> tags = gossip.epochs().stream().map(Epoch::tag).toList();
        content = content.withEpochs(tags).withSequence(content.sequence() + 1);
        gossip.publish(NodeRecord.sign(content, identity, fleet.cluster), fleet.loop.now());
        reschedule();
    }

    private void reconcileSoon() {
        long delay = RECONCILE_NANOS + fleet.random.nextLong(2 * RECONCILE_NANOS);
        fleet.loop.after(delay, this::reconcile);
    }

    /// Gives the tunnel and the prober the real node's newest record.
    void reconcile() {
        Member peer = realNode == null ? null : gossip.member(realNode);
        if (peer == null) {
            return;
        }
        NodeRecord record = peer.record();
        tunnel.configure(record, presharedKeys.with(record, false, fleet.loop.now()));
        if (prober == null) {
            prober = new MemberProber(fleet, this, privateKey, record);
        } else {
            prober.update(record);
        }
    }
}
