// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinFailure;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinPipe;
import warren.cluster.join.JoinResponder;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WorkerLimits;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Eviction;
import warren.net.IpAddress;

/// One node of a [MemoryCluster]: does what an agent does around the gossip core and the join
/// exchange.
public final class MemoryNode {
    private static final long SECOND = MemoryCluster.SECOND;

    /// The time an agent needs until a new record is a peer of its tunnel.
    private static final long RECONCILE_MIN = SECOND / 10;

    private static final long RECONCILE_SPREAD = SECOND / 5;

    private static final int MAX_EVENTS = 10_000;

    static final ClusterDescriptor DESCRIPTOR =
            new ClusterDescriptor(Nodes.CLUSTER, "test", OverlayNetwork.DEFAULT, 1);

    private final MemoryCluster cluster;
    private final int index;
    private final Identity identity;
    private final IpAddress address;
    private final RecordJudge verifier;
    private final MemoryTunnel tunnel;
    private final List<GossipEvent> events = new ArrayList<>();
    private @Nullable Gossip gossip;
    private @Nullable Duration forgetAfter;
    private @Nullable WorkerLimits limits;

    /// The admin whose invitation this worker has redeemed, until it has joined.
    private @Nullable IdentityKey inviter;

    private final Map<NodeId, WorkerLimits> invited = new HashMap<>();
    private boolean powered = true;
    private long sequence;
    private boolean recovers = true;
    private int recoveries;

    /// Which nodes it sees alive, and which dead or left, by index.
    private final BitSet alive = new BitSet();

    private final BitSet gone = new BitSet();

    /// The nodes whose last event said DEAD. A dead node's new record repeats that event.
    private final BitSet dead = new BitSet();

    private long tickNanos;
    private boolean tickScheduled;
    private boolean reconcileScheduled;
    private List<MemoryNode> uninstalled = new ArrayList<>();

    /// Requests from events, which [#react] handles.
    private long supersededBy;

    private @Nullable NodeRecord wanted;

    /// The contents of a stopped node's disk.
    private List<KnownNode> disk = List.of();

    private List<NamePage> savedNames = List.of();
    private List<NetworkEntry> savedNetworks = List.of();
    private List<DroppedMember> savedDropped = List.of();

    private List<Epoch> epochs;
    private List<Eviction> evictions = List.of();
    private boolean epochsChanged;
    private boolean rotationDue;

    /// @param verifier may share what other nodes have verified
    MemoryNode(MemoryCluster cluster, int index, Identity identity, RecordJudge verifier) {
        this.cluster = cluster;
        this.index = index;
        this.identity = identity;
        this.address = NodeAddress.of(Nodes.CLUSTER, identity.id());
        this.verifier = verifier;
        this.tunnel = new MemoryTunnel(cluster, this);
        this.epochs = List.of(new Epoch(cluster.secret(), null));
    }

    public String name() {
        return "n" + index;
    }

    public int index() {
        return index;
    }

    public NodeId id() {
        return identity.id();
    }

    public Identity identity() {
        return identity;
    }

    public IpAddress address() {
        return address;
    }

    MemoryTunnel tunnel() {
        return tunnel;
    }

    public Gossip gossip() {
        if (gossip == null) {
            throw new IllegalStateException(name() + " does not run");
        }
        return gossip;
    }

    /// Whether its agent runs.
    public boolean isRunning() {
        return gossip != null;
    }

    /// Whether its machine runs, with or without an agent.
    boolean isPowered() {
        return powered;
    }

    /// The latest events.
    public List<GossipEvent> events() {
        return events;
    }

    public int recoveries() {
        return recoveries;
    }

    /// Makes the node ephemeral. Call it before [#start].
    void forgetAfter(Duration timeout) {
        forgetAfter = timeout;
    }

    /// Makes the node a worker. Call it before [#start].
    void redeem(MemoryNode admin, WorkerLimits granted) {
        limits = granted;
        inviter = admin.identity.key();
        admin.invited.put(id(), granted);
        epochs = List.of(new Epoch(admin.gossip().epochs().getFirst().secret().forWorkers(), null));
    }

    /// See [Gossip#isMember].
    boolean hasMember(MemoryNode other) {
        return gossip().isMember(other.record(1));
    }

    boolean isWorker() {
        return limits != null;
    }

    /// Notes a packet from another node's tunnel, as an agent does when it reads the counters.
    void tunnelReceived(MemoryNode from) {
        if (gossip != null && from.forgetAfter != null) {
            gossip.tunnelReceived(from.id(), cluster.now());
            settle();
        }
    }

    /// Whether it acts on [GossipEvent.RecoveryDue].
    public void recovers(boolean does) {
        recovers = does;
    }

    /// How far the clock of this machine is ahead; negative if it is behind.
    public void skewClock(long nanos) {
        tunnel.skew(nanos);
    }

    public void start() {
        cluster.note(name() + " starts");
        dead.clear();
        sequence++;
        NodeRecord own = record(sequence);
        powered = true;
        updateViews(false);
        gossip =
                new Gossip(
                        Nodes.CLUSTER,
                        identity,
                        own,
                        List.of(epochs.getFirst().secret()),
                        new Outbox(),
                        new Random(cluster.random().nextLong()),
                        cluster.now(),
                        verifier,
                        cluster.seal(identity));
        gossip.resume(epochs, evictions);
        updateViews(true);
        gossip.restore(disk, Map.of(), cluster.now());
        gossip.restoreDroppedMembers(savedDropped);
        gossip.restoreNetworks(savedNetworks, cluster.now());
        gossip.restoreNames(savedNames);
        settle();
    }

    /// Stops the agent without leaving the cluster. The disk keeps the records, and the tunnel
    /// continues.
    public void crash() {
        cluster.note(name() + " crashes");
        disk = gossip().known();
        savedNames = gossip().namePages();
        savedNetworks = gossip().networks().entries();
        savedDropped = gossip().droppedMembers();
        stop();
    }

    /// Stops the machine: when it comes back, the tunnel has lost its peers and sessions.
    public void lose() {
        crash();
        powered = false;
        tunnel.lose();
    }

    /// Forgets the sequence numbers it has used, like a disk restored from a backup.
    public void forgetSequence() {
        sequence = 0;
    }

    public void leave() {
        cluster.note(name() + " leaves");
        gossip().leave(cluster.now());
        settle();
    }

    public void stop() {
        updateViews(false);
        gossip = null;
        alive.clear();
        gone.clear();
        uninstalled = new ArrayList<>();
        updateViews(true);
    }

    /// Gives the node the secret of a token.
    void holdSecret(Epoch epoch) {
        epochs = List.of(epoch);
    }

    /// Replaces the secrets on the disk of a stopped node.
    void holdSecrets(List<Epoch> chain, List<Eviction> evicted) {
        epochs = chain;
        evictions = evicted;
    }

    public void rotate() {
        cluster.note(name() + " rotates");
        gossip().rotate(freshSecret(), cluster.now());
        settle();
    }

    public void evict(MemoryNode other) {
        cluster.note(name() + " evicts " + other.name());
        gossip().evict(other.id(), other.name(), freshSecret(), cluster.now());
        settle();
    }

    /// @return false if it is not dead
    public boolean forget(MemoryNode other) {
        cluster.note(name() + " forgets " + other.name());
        boolean done = gossip().forget(other.id(), cluster.now());
        settle();
        return done;
    }

    private byte[] freshSecret() {
        byte[] fresh = new byte[32];
        cluster.random().nextBytes(fresh);
        return fresh;
    }

    /// Runs the join exchange with another node at once: with the newest secret, and if the other
    /// does not know it, with older ones.
    public List<JoinAction> join(MemoryNode at) {
        List<JoinAction> result = List.of();
        for (Epoch epoch : gossip().epochs()) {
            result = join(at, epoch.secret());
            boolean unknown =
                    !result.isEmpty()
                            && result.getLast() instanceof JoinAction.Failed failed
                            && failed.reason() == JoinFailure.WRONG_SECRET;
            if (!unknown) {
                break;
            }
        }
        return result;
    }

    /// Runs the join exchange with its delays on the underlay, while the cluster continues: a round
    /// trip for TCP, and a one-way delay for each turn. Always the real exchange, whatever the
    /// cluster's size. Do not call it from within an event.
    public List<JoinAction> joinInTime(MemoryNode at) {
        cluster.run(2 * cluster.delay());
        return exchange(at, cluster.secret(), new Turns());
    }

    /// Applies an answer that came without an exchange.
    void welcomed(JoinAction.Joined joined) {
        gossip().welcomed(joined, cluster.now());
        settle();
    }

    /// Runs the join exchange under one secret.
    private List<JoinAction> join(MemoryNode at, EpochSecret secret) {
        if (!cluster.joinsReally()) {
            at.learn(List.of(new KnownNode(gossip().own(), MemberState.ALIVE, 1)));
            at.tunnel.install(this);
            learn(at.gossip().known());
            return List.of();
        }
        return exchange(at, secret, JoinPipe.Middle.honest());
    }

    private List<JoinAction> exchange(MemoryNode at, EpochSecret secret, JoinPipe.Middle middle) {
        JoinInitiator initiator =
                new JoinInitiator(
                        at.name(),
                        Nodes.CLUSTER,
                        secret,
                        identity,
                        gossip().own(),
                        cluster.random(),
                        _ -> null);
        initiator.believe(inviter == null ? this::isAdmin : inviter::equals);
        List<JoinAction> result =
                JoinPipe.run(initiator, at.responder(), install -> at.admit(install, this), middle);
        for (JoinAction step : result) {
            if (step instanceof JoinAction.Joined joined) {
                if (inviter
                        != null) { // a new node saves its first member list before gossip starts
                    inviter = null;
                    gossip().learn(joined.nodes(), cluster.now());
                }
                gossip().welcomed(joined, cluster.now());
                settle();
            }
            if (step instanceof JoinAction.Failed(JoinFailure reason, _, long above)
                    && reason == JoinFailure.OUTRUN) {
                publishAbove(above);
                return exchange(at, secret, middle);
            }
        }
        return result;
    }

    /// @throws IllegalStateException on a worker, which no honest node may ask
    JoinResponder responder() {
        return new JoinResponder(
                Nodes.CLUSTER,
                gossip().epochs().stream().map(Epoch::clusterSecret).toList(),
                identity,
                new Membership(),
                cluster.random());
    }

    /// Publishes a newer record with these claims.
    public void claim(Claim... claims) {
        sequence++;
        gossip().publish(
                        sign(Nodes.content(name(), sequence, claims).withEpochs(tags())),
                        cluster.now());
        settle();
    }

    /// Publishes these names, each for the next address from `10.100.0.1` on.
    public void name(List<String> names) {
        List<NamedAddress> own = new ArrayList<>();
        for (String name : names) {
            own.add(new NamedAddress(name, IpAddress.v4(0x0a640001 + own.size())));
        }
        gossip().publishNames(own, cluster.now());
        settle();
    }

    public @Nullable MemberState stateOf(MemoryNode other) {
        Member member = gossip().member(other.id());
        return member == null ? null : member.state();
    }

    /// One of `nodes` that this one sees wrongly; null if there is none.
    @Nullable MemoryNode seenWrongly(List<MemoryNode> nodes) {
        for (MemoryNode other : nodes) {
            if (other != this && !isRightAbout(other)) {
                return other;
            }
        }
        return null;
    }

    void receive(MemoryNode from, byte[] bytes) {
        if (gossip != null) {
            gossip.onDatagram(from.address, bytes, cluster.now());
            settle();
        }
    }

    /// Handles the core's requests, and schedules its next timer.
    void settle() {
        react();
        if (gossip == null) {
            return;
        }
        long next = Math.max(cluster.now(), gossip.nextDeadline());
        if (!tickScheduled || next < tickNanos) {
            tickScheduled = true;
            tickNanos = next;
            cluster.at(next, () -> tick(next));
        }
    }

    private void tick(long dueNanos) {
        if (!tickScheduled || tickNanos != dueNanos) {
            return; // a timer is already set for an earlier time
        }
        tickScheduled = false;
        if (gossip != null) {
            gossip.onTimer(cluster.now());
            settle();
        }
    }

    /// Runs the join exchange inside the tunnel, which takes three round trips.
    private void fetchSecret(NodeRecord holder, int under) {
        MemoryNode other = cluster.at(NodeAddress.of(Nodes.CLUSTER, holder.id()));
        if (other == null) {
            return;
        }
        cluster.at(
                cluster.now() + 6 * cluster.delay(),
                () -> {
                    boolean reachable =
                            cluster.isConnected(this, other) && cluster.isConnected(other, this);
                    if (isRunning() && other.isRunning() && reachable) {
                        for (Epoch epoch : gossip().epochs()) {
                            if (epoch.tag() == under) {
                                join(other, epoch.secret());
                            }
                        }
                    }
                });
    }

    private void learn(List<KnownNode> nodes) {
        gossip().learn(nodes, cluster.now());
        settle();
    }

    void admit(JoinAction.Install install, MemoryNode from) {
        cluster.beforeInstall().run();
        gossip().admit(install.newcomer(), install.tag(), cluster.now());
        settle();
        tunnel.install(from);
        cluster.afterInstall().run();
    }

    private void publishAbove(long above) {
        sequence = Math.max(sequence, above) + 1;
        gossip().publish(record(sequence), cluster.now());
    }

    private NodeRecord record(long number) {
        return sign(Nodes.content(name(), number).withEpochs(tags()));
    }

    private NodeRecord sign(NodeContent content) {
        return NodeRecord.signWithOptionalFields(
                limits == null ? content : content.withLimits(limits),
                null,
                null,
                forgetAfter,
                identity,
                Nodes.CLUSTER);
    }

    private List<Integer> tags() {
        return epochs.stream().map(Epoch::tag).toList();
    }

    private boolean isRightAbout(MemoryNode other) {
        return other.isRunning() ? alive.get(other.index) : gone.get(other.index);
    }

    /// Adds the wrong views held by or about this node to the cluster's count of disagreements, or
    /// subtracts them if `into` is false.
    private void updateViews(boolean into) {
        for (MemoryNode other : cluster.nodes()) {
            if (other != this && other.isRunning() && !other.isRightAbout(this)) {
                cluster.viewChanged(!into);
            }
            if (other != this && isRunning() && !isRightAbout(other)) {
                cluster.viewChanged(!into);
            }
        }
    }

    private void changed(Member member) {
        MemoryNode other = cluster.at(member.address());
        if (other == null || other == this) {
            return;
        }
        boolean wasRight = isRightAbout(other);
        MemberState state = member.state();
        alive.set(other.index, state == MemberState.ALIVE);
        gone.set(other.index, state == MemberState.DEAD || !state.isListed());
        if (wasRight != isRightAbout(other)) {
            cluster.viewChanged(!wasRight);
        }
        boolean reachable = cluster.isConnected(this, other) && cluster.isConnected(other, this);
        boolean wasDead = dead.get(other.index);
        dead.set(other.index, state == MemberState.DEAD);
        if (state == MemberState.DEAD && !wasDead && other.isRunning() && reachable) {
            cluster.diedFalsely(this, other);
        }
    }

    private void uninstalled(NodeRecord record) {
        MemoryNode other = cluster.at(NodeAddress.of(Nodes.CLUSTER, record.id()));
        if (other == null || tunnel.isInstalled(other)) {
            return;
        }
        uninstalled.add(other);
        if (!reconcileScheduled) {
            reconcileScheduled = true;
            long delay = RECONCILE_MIN + cluster.random().nextLong(RECONCILE_SPREAD);
            cluster.at(cluster.now() + delay, this::reconcile);
        }
    }

    private void reconcile() {
        reconcileScheduled = false;
        uninstalled.forEach(tunnel::install);
        uninstalled = new ArrayList<>();
    }

    /// Handles the events' requests, outside the core's own call.
    private void react() {
        if (gossip == null) {
            return;
        }
        if (supersededBy > 0) {
            long above = supersededBy;
            supersededBy = 0;
            publishAbove(above);
        }
        if (rotationDue) {
            rotationDue = false;
            gossip.rotate(freshSecret(), cluster.now());
        }
        if (epochsChanged) {
            epochsChanged = false;
            publishAbove(0);
        }
        NodeRecord target = wanted;
        wanted = null;
        if (target != null) {
            MemoryNode other = cluster.at(NodeAddress.of(Nodes.CLUSTER, target.id()));
            if (other != null
                    && other.isRunning()
                    && cluster.isConnected(this, other)
                    && cluster.isConnected(other, this)) {
                join(other);
            }
        }
    }

    @Override
    public String toString() {
        return name();
    }

    private final class Outbox implements Gossip.Outbox {
        @Override
        public void send(NodeId to, IpAddress destination, byte[] payload) {
            MemoryNode other = cluster.at(destination);
            if (other != null && cluster.says(MemoryNode.this, payload)) {
                cluster.count(MemoryNode.this, other, payload);
                tunnel.send(other, payload);
            }
        }

        @Override
        public void on(GossipEvent event) {
            if (events.size() < MAX_EVENTS && cluster.joinsReally()) {
                events.add(event);
            }
            switch (event) {
                case GossipEvent.MemberChanged(Member member) -> {
                    changed(member);
                    if (cluster.joinsReally()) {
                        cluster.note(
                                name() + " sees " + member.record().name() + " " + member.state());
                    }
                }
                case GossipEvent.RecoveryDue(NodeRecord target) -> {
                    recoveries++;
                    wanted = recovers ? target : null;
                }
                case GossipEvent.EpochsChanged(List<Epoch> held) -> {
                    cluster.note(name() + " holds epoch " + held.getFirst().number());
                    epochs = held;
                    evictions = gossip == null ? evictions : gossip.evictions();
                    epochsChanged = true;
                }
                case GossipEvent.Evicted(Eviction eviction) ->
                        cluster.note(name() + " learns that " + eviction.name() + " is evicted");
                case GossipEvent.SecretDue(NodeRecord holder, int under) ->
                        fetchSecret(holder, under);
                case GossipEvent.RotationDue() -> rotationDue = true;
                case GossipEvent.OwnRecordOutrun(long above, _) -> supersededBy = above;
                case GossipEvent.RecordChanged(NodeRecord record) -> uninstalled(record);
                case GossipEvent.Forgotten _, GossipEvent.NamesChanged _ -> {
                    // a real agent removes the peer here, or updates its DNS records
                }
            }
        }
    }

    /// Lets one one-way delay pass whenever the direction of the stream changes.
    private final class Turns implements JoinPipe.Middle {
        private boolean responderSpoke = true;

        @Override
        public byte[] toResponder(byte[] bytes) {
            return pass(bytes, false);
        }

        @Override
        public byte[] toInitiator(byte[] bytes) {
            return pass(bytes, true);
        }

        private byte[] pass(byte[] bytes, boolean responderSpeaks) {
            if (responderSpoke != responderSpeaks) {
                cluster.run(cluster.delay());
            }
            responderSpoke = responderSpeaks;
            return bytes;
        }
    }

    private final class Membership implements JoinResponder.Cluster {
        @Override
        public ClusterDescriptor descriptor() {
            return DESCRIPTOR;
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return gossip().isEvicted(id);
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return gossip().isMember(record);
        }

        @Override
        public @Nullable WorkerLimits invitedAs(NodeId id) {
            return invited.get(id);
        }

        @Override
        public List<Epoch> epochs() {
            return gossip().epochs();
        }

        @Override
        public List<Eviction> evictions() {
            return gossip().evictions();
        }

        @Override
        public List<KnownNode> known() {
            return gossip().known();
        }
    }

    private boolean isAdmin(IdentityKey node) {
        return gossip().known().stream().anyMatch(it -> WorkerPolicy.isAdmin(node, it.record()));
    }
}
